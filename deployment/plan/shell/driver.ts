// deployment/plan/shell/driver.ts: how the script leaves the operator's shell behind. driver.sh then runs a step.

/**
 * Other variables in capitals stay, because kubectl needs its credentials, and a Compose file can use any.
 * `keepsTls`: no input shows the files for TLS, so the operator may export them.
 */
export const cleanStart = (keepsTls: boolean): string => `
# With -p, bash ignores BASH_ENV, SHELLOPTS, BASHOPTS, CDPATH and exported functions.
case $- in *p*) ;; *) exec "\${BASH:-bash}" -p "$0" "$@" ;; esac
export LC_ALL=C
for variable in $(compgen -e); do
  case $variable in${keepsTls ? '\n    ETCDCTL_CACERT | ETCDCTL_CERT | ETCDCTL_KEY) ;;' : ''}
    ETCDCTL_USER | ETCDCTL_PASSWORD | ETCDCTL_*_TIMEOUT | ETCDCTL_INSECURE_* | *_proxy) ;;
    [a-z]* | ETCDCTL_* | ETCDUTL_* | BASH_ENV | BASH_COMPAT | CDPATH | EXECIGNORE | FUNCNEST | TMOUT) unset "$variable" ;;
    POSIXLY_CORRECT | GREP_OPTIONS | VERSION_CONTROL | SIMPLE_BACKUP_SUFFIX) unset "$variable" ;;
  esac
done
export -n SHELLOPTS BASHOPTS
export ETCDCTL_CACERT ETCDCTL_CERT ETCDCTL_KEY
umask 022
trap 'exit 130' INT`;
