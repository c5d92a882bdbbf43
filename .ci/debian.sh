# shellcheck shell=bash
# Downloads Debian's packages without root, verified by Debian's signatures. The script that includes this defines fail().
#
#   ETCDSIM_DEBIAN_MIRROR  the URL of a Debian mirror; default: the one that apt uses on this machine

# unpack_debian FOLDER SUITE ARCHITECTURE PACKAGE...: puts their files into FOLDER/root. apt gets lists and a cache of its
# own there, so nothing of the system changes. For linux-image-FLAVOUR, it takes the kernel that this package stands for.
unpack_debian() {
  local apt=$1 suite=$2 architecture=$3 keyring=/usr/share/keyrings/debian-archive-keyring.gpg mirror="${ETCDSIM_DEBIAN_MIRROR:-}"
  shift 3
  command -v apt-get >/dev/null || fail "$1 is a package of Debian, and apt-get is missing; use a container with Debian"
  [ -r "$keyring" ] || fail "$1 cannot be verified without $keyring; install the package debian-archive-keyring"
  # shellcheck disable=SC2016 # apt expands it
  [ -n "$mirror" ] || mirror=$(apt-get indextargets --no-release-info --format '$(REPO_URI)' | grep -E '/debian(/|\.list/?)?$' | sed -n 1p || true)
  [ -n "$mirror" ] || fail "apt uses no Debian mirror on this machine; set ETCDSIM_DEBIAN_MIRROR to the URL of one"
  mkdir -p "$apt/lists/partial" "$apt/archives/partial" "$apt/root"
  echo "deb [arch=$architecture target=Packages signed-by=$keyring] $mirror $suite main" >"$apt/sources.list"
  local options=(-qq -o "Dir::Etc::sourcelist=$apt/sources.list" -o Dir::Etc::sourceparts=/dev/null -o "Dir::State::Lists=$apt/lists"
    -o "Dir::Cache=$apt" -o Dir::State::status=/dev/null -o "APT::Architecture=$architecture" -o "APT::Architectures=$architecture"
    -o "APT::Sandbox::User=$(id -un)")
  download() {
    apt-get "${options[@]}" update || return
    for package; do
      [[ $package != linux-image-* ]] || package=$(apt-cache "${options[@]}" show "$package" | sed -n 's/^Depends: \([^ ]*\).*/\1/p')
      apt-get "${options[@]}" download "$package" || return
    done
  }
  if ! (cd "$apt" && download "$@") >"$apt/log" 2>&1; then
    cat "$apt/log" >&2
    fail "cannot get $* of Debian $suite from $mirror; set ETCDSIM_DEBIAN_MIRROR to a mirror or archive that has $suite"
  fi
  for package in "$apt"/*.deb; do dpkg -x "$package" "$apt/root"; done
}
