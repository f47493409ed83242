# The entry point of the containers `postgres` and `redis`. It generates the store's password at the first start, and
# passes the command on to the entry point of the image. No password is on a command line, which other users could read.
set -euo pipefail

# Only root and the group of the shop's services (1000) can read the file, so the other store cannot.
password_of() {
  local file=/var/lib/seatlog/passwords/$1
  if [[ ! -s $file ]]; then
    install --mode=640 --group=1000 /dev/null "$file.new"
    od -An -v -N32 -tx1 /dev/urandom | tr -d ' \n' >"$file.new"
    sync "$file.new"
    mv "$file.new" "$file"
  fi
  cat "$file"
}

# The image sets the password only in a new volume. The server that initialises one does not listen on TCP.
set_postgres_password() {
  until pg_isready --quiet --host=127.0.0.1 --username="$POSTGRES_USER"; do sleep 1; done
  PGOPTIONS='-c log_statement=none -c log_min_error_statement=panic' \
    psql --quiet --username="$POSTGRES_USER" --dbname=postgres <<<"ALTER ROLE CURRENT_USER PASSWORD '$POSTGRES_PASSWORD'"
}

case $1 in
  postgres)
    POSTGRES_PASSWORD=$(password_of postgres)
    export POSTGRES_PASSWORD
    # These rules apply whatever the volume's own file says. Only `docker compose exec` reaches the local socket.
    install --mode=644 /dev/null /etc/seatlog-hba.conf
    printf '%s\n' 'local all all trust' 'local replication all trust' 'host all all all scram-sha-256' >/etc/seatlog-hba.conf
    # In a subshell, so that the server has no child that it did not start.
    (set_postgres_password &)
    exec docker-entrypoint.sh "$@" -c hba_file=/etc/seatlog-hba.conf
    ;;
  redis-server)
    password=$(password_of redis)
    exec docker-entrypoint.sh redis-server - "${@:2}" <<<"requirepass $password"
    ;;
  *) exec docker-entrypoint.sh "$@" ;;
esac
