-- Adds an entry to a short list, latest first.
-- KEYS  list
-- ARGV  entry, maximum length, ttl
if redis.call('LPUSH', KEYS[1], ARGV[1]) > tonumber(ARGV[2]) then
  redis.call('RPOP', KEYS[1])
end
return redis.call('PEXPIRE', KEYS[1], ARGV[3])
