-- Returns the orders whose challenge is due for a check, and postpones them so that no other process checks them too.
-- KEYS  schedule
-- ARGV  now, time of the next check, limit
local due = redis.call('ZRANGEBYSCORE', KEYS[1], '-inf', ARGV[1], 'LIMIT', 0, ARGV[3])
for _, order in ipairs(due) do
  redis.call('ZADD', KEYS[1], ARGV[2], order)
end
return due
