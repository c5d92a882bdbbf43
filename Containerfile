# etcdsim on Linux, for `--binary` on a Mac. docs/platforms.md has the commands.
# The context is the installed package, or a checkout.
FROM golang:1.26-bookworm AS go

# `pull-request --build` needs Go, and git and make of this image.
FROM node:22-bookworm
COPY --from=go /usr/local/go /usr/local/go
ENV PATH=$PATH:/usr/local/go/bin
# Mounted folders belong to another user.
RUN git config --system safe.directory '*'

COPY . /tmp/etcdsim
WORKDIR /tmp/etcdsim
RUN if [ -f tools/build.ts ]; then npm ci && npm run build; fi \
  && npm pkg delete scripts \
  && npm install --global --ignore-scripts "./$(npm pack --silent)"
WORKDIR /work
ENTRYPOINT ["etcdsim"]
