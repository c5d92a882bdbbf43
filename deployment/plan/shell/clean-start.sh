# deployment/plan/shell/clean-start.sh: leaves the operator's shell behind, before the script does anything else.

# Other variables in capitals stay, because kubectl needs its credentials, and a Compose file can use any.
forget_variables() {   # NAME..., of further variables that stay.
  local variable
  for variable in $(compgen -e); do
    if [[ " $* " = *" $variable "* ]]; then continue; fi
    case $variable in
      ETCDCTL_USER | ETCDCTL_PASSWORD | ETCDCTL_*_TIMEOUT | ETCDCTL_INSECURE_* | *_proxy) ;;
      [a-z]* | ETCDCTL_* | ETCDUTL_* | BASH_ENV | BASH_COMPAT | CDPATH | EXECIGNORE) unset "$variable" ;;
      FUNCNEST | TMOUT | POSIXLY_CORRECT | GREP_OPTIONS | VERSION_CONTROL | SIMPLE_BACKUP_SUFFIX) unset "$variable" ;;
    esac
  done
}

clean_start() {   # NAME...
  export LC_ALL=C
  forget_variables "$@"
  export -n SHELLOPTS BASHOPTS
  export ETCDCTL_CACERT ETCDCTL_CERT ETCDCTL_KEY
  shopt -s extglob   # Without it, an old bash could not read as far as step 1, which names it.
  umask 022
  trap 'exit 130' INT
}
