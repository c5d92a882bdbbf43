// cli/serve/ports-option.ts: `--ports`, which every command with `--real-time` has.
import {type Command, Option} from 'commander';
import {InputError} from '../../base/input-error.ts';
import {PORTS_VARIABLE, parsePorts} from '../../cluster/engines/real/port-range.ts';

/** Adds the option to this command and to all below it that can start real members. */
export function addPorts(command: Command): void {
  for (const below of command.commands) addPorts(below);
  const etcd = command.options.find(({long}) => long === '--real-time');
  if (etcd === undefined) return;
  const option = new Option('--ports <a..b>', 'with --real-time: listen only on these ports, as in 20000..20999');
  option.hideHelp(etcd.hidden);
  command.addOption(etcd.helpGroupHeading === undefined ? option : option.helpGroup(etcd.helpGroupHeading));
  command.hook('preAction', () => {
    const {ports, realTime = []} = command.opts<{ports?: string; realTime?: readonly string[]}>();
    if (ports === undefined) return;
    parsePorts(ports, '--ports');
    if (realTime.length === 0) throw new InputError('--ports is for --real-time: simulated members have no real ports');
    process.env[PORTS_VARIABLE] = ports;
  });
}
