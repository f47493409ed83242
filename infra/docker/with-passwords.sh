# Usage: bash with-passwords.sh COMMAND. The entry point of the services in Compose. It adds the passwords that
# start-store.sh has generated to the URLs of the project's own stores. The URL of any other server stays as it is.
passwords=/var/lib/seatlog/passwords

if [[ $DATABASE_URL == postgres://seatlog@postgres:* && -r $passwords/postgres ]]; then
  DATABASE_URL=postgres://seatlog:$(<$passwords/postgres)@${DATABASE_URL#*@}
fi
if [[ $REDIS_URL == redis://redis:6379 && -r $passwords/redis ]]; then
  REDIS_URL=redis://default:$(<$passwords/redis)@redis:6379
fi
exec "$@"
