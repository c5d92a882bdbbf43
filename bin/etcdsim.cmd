@echo off
rem bin/etcdsim.cmd: what bin/etcdsim does, for Windows, which has no sh.
node "%~dp0etcdsim.js" %*
