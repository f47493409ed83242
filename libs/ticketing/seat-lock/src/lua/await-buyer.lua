-- Ends the work of a request whose payment waits for the buyer or the bank. The seats stay locked for that time, and a retry
-- can resume the attempt immediately.
-- KEYS  changes, request, then one for each seat
-- ARGV  claim, holdMs
-- Returns 1, or 0 if another request has resumed the attempt.
if redis.call('HGET', KEYS[2], 'claim') ~= ARGV[1] then
  return 0
end
redis.call('HSET', KEYS[2], 'state', 'unknown', 'lease', '0')
local locked_until = now + ARGV[2]
for i = 3, #KEYS do
  local raw = redis.call('GET', KEYS[i])
  local value = raw and fields(raw)
  if value and value[1] == 'H' and value[6] == ARGV[1] then
    value[7], value[8] = whole(locked_until), '0'
    hold_seat(KEYS[i], table.concat(value, '|'), locked_until)
  end
end
return 1
