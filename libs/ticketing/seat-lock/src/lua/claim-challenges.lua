-- Returns the orders whose challenge is due for a check, and postpones them so that no other process checks them too.
-- KEYS  schedule
-- ARGV  now, time of the next check, limit, latest time that a correct clock can have scheduled
local due = redis.call('ZRANGEBYSCORE', KEYS[1], '-inf', ARGV[1], 'LIMIT', 0, ARGV[3])
if #due == 0 then
  due = redis.call('ZRANGEBYSCORE', KEYS[1], '(' .. ARGV[4], '+inf', 'LIMIT', 0, ARGV[3])
end
for _, order in ipairs(due) do
  redis.call('ZADD', KEYS[1], ARGV[2], order)
end
return due
