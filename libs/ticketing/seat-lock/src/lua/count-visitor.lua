-- Counts a visitor in a window that begins with its first one. Only Redis keeps the time, so the clocks of the APIs may differ.
-- KEYS  the counter
-- ARGV  the length of a window, in milliseconds
-- Returns the count.
local count = redis.call('INCR', KEYS[1])
if count == 1 then
  redis.call('PEXPIRE', KEYS[1], ARGV[1])
end
return count
