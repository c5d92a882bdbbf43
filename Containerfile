# etcdsim on Linux, for `--binary` on a Mac. docs/binaries.md has the commands.
# The context is the installed package, or a checkout.
FROM golang:1.27-bookworm AS go

# `pull-request --build` needs Go, and git and make of this image.
FROM node:26-bookworm
COPY --from=go /usr/local/go /usr/local/go
ENV PATH=$PATH:/usr/local/go/bin
# Mounted folders belong to another user.
RUN git config --system safe.directory '*'

COPY . /tmp/etcdsim
WORKDIR /tmp/etcdsim
RUN if [ -f tools/build.ts ]; then npm ci && npm run build; fi \
  && npm pkg delete scripts \
  && npm install --global --ignore-scripts "./$(npm pack --silent)"
# The first start of each command keeps its compiled code in the package (bin/load-bundle.js), which `docker run --rm`
# would lose every time. So the common commands and their worker threads start once here.
RUN export HOME="$(mktemp -d)" && cd "$HOME" \
  && etcdsim run healthy --seed 1 --for 1s --out one \
  && etcdsim replay one/healthy-1/run.json \
  && etcdsim campaign healthy --seeds 1..4 --for 1s --jobs 2 \
  && rm -r "$HOME"
WORKDIR /work
ENTRYPOINT ["etcdsim"]
