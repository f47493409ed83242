-- Ends the work of a request that has written no events, on an attempt for which an earlier request may have written some.
-- The seats stay locked as long as they would have been without this request, and a retry can resume the attempt
-- immediately. Otherwise, a buyer could keep seats forever with a card that is always declined.
-- KEYS  changes, request, then one for each seat
-- ARGV  claim
-- Returns 1, or 0 if another request has resumed the attempt.
local request = redis.call('HMGET', KEYS[2], 'claim', 'order', 'previousUntil')
if request[1] ~= ARGV[1] then
  return 0
end
redis.call('HSET', KEYS[2], 'state', 'unknown', 'lease', '0')
local previous_until = tonumber(request[3]) or 0
for i = 3, #KEYS do
  local raw = redis.call('GET', KEYS[i])
  local value = raw and fields(raw)
  if value and value[1] == 'H' and value[3] == request[2] and value[6] == ARGV[1] then
    if previous_until > now then
      value[7], value[8] = whole(previous_until), '0'
      hold_seat(KEYS[i], table.concat(value, '|'), previous_until)
    else
      free_seat(KEYS[i])
    end
  end
end
return 1
