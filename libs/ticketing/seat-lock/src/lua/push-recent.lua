-- Adds an entry to a short list, latest first.
-- KEYS  list
-- ARGV  entry, maximum length, ttl
local entry, max_length, ttl = unpack(ARGV)
if redis.call('LPUSH', KEYS[1], entry) > tonumber(max_length) then
  redis.call('RPOP', KEYS[1])
end
return redis.call('PEXPIRE', KEYS[1], ttl)
