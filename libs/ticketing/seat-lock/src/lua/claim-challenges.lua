-- Returns the orders whose challenge is due for a check, and postpones them so that no other process checks them too.
-- KEYS  schedule
-- ARGV  now, time of the next check, limit, latest time that a correct clock can have scheduled
local schedule_key = KEYS[1]
local now, next_check, limit, latest_check = unpack(ARGV)
local due = redis.call('ZRANGEBYSCORE', schedule_key, '-inf', now, 'LIMIT', 0, limit)
if #due == 0 then
  due = redis.call('ZRANGEBYSCORE', schedule_key, '(' .. latest_check, '+inf', 'LIMIT', 0, limit)
end
for _, order in ipairs(due) do
  redis.call('ZADD', schedule_key, next_check, order)
end
return due
