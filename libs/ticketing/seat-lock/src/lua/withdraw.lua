-- Ends the work of a request that has written no events, on an attempt for which an earlier request may have written some.
-- The seats stay locked as long as they would have been without this request, and a retry can resume the attempt
-- immediately. Otherwise, a buyer could keep seats forever with a card that is always declined.
-- KEYS  changes, request, then one for each seat
-- ARGV  claim
-- Returns 1, or 0 if another request has resumed the attempt.
local request_key, seat_keys = KEYS[2], { unpack(KEYS, 3) }
local claim = ARGV[1]
local request = read_hash(request_key, { 'claim', 'order', 'previousUntil' })
if request.claim ~= claim then
  return 0
end
redis.call('HSET', request_key, 'state', 'unknown', 'lease', '0')
local previous_until = tonumber(request.previousUntil) or 0
for _, key in ipairs(seat_keys) do
  local seat = read_seat(key)
  if seat.order == request.order and seat.claim == claim then
    if previous_until > now then
      seat.locked_until, seat.lease_until = previous_until, 0
      hold_seat(key, seat)
    else
      free_seat(key)
    end
  end
end
return 1
