-- Releases an attempt that has written no events, and its idempotency key. Seats from a basket return to it, and the
-- others are free. If less than half of retryMs is left for another attempt, the basket uses an extension to last retryMs.
-- KEYS  changes, request, basket, then one for each seat
-- ARGV  claim, retryMs, then 'unless-resumed' if the caller does not know whether it has resumed an earlier attempt, or
--       'declined', the reason and requestTtl if a repetition of the request is to get that reason
-- Returns 1, or 0 if another request has resumed the attempt: then nothing is released.
local request_key, basket_key, seat_keys = KEYS[2], KEYS[3], { unpack(KEYS, 4) }
local claim, retry_ms, mode, reason, request_ttl = unpack(ARGV)
local request = read_hash(request_key, { 'claim', 'order', 'basket', 'previousUntil', 'fingerprint' })
if request.claim ~= claim or (mode == 'unless-resumed' and request.previousUntil) then
  return 0
end
local mine, is_resumed = {}, false
for _, key in ipairs(seat_keys) do
  local seat = read_seat(key)
  if seat.order == request.order then
    if seat.claim == claim then
      mine[key] = seat
    else
      is_resumed = true
    end
  end
end
redis.call('DEL', request_key)
if is_resumed then
  return 0
end
if mode == 'declined' then
  redis.call('HSET', request_key, 'declined', request.fingerprint, 'reason', reason)
  redis.call('PEXPIRE', request_key, request_ttl)
end
local basket = read_basket(basket_key)
for key, seat in pairs(mine) do
  local is_from_basket = request.basket and basket.token == request.basket and basket.listed[label_of(key)]
  if is_from_basket and basket.extensions > 0 and basket.locked_until - now < retry_ms / 2 then
    extend_basket(basket_key, basket, seat.session, now + retry_ms, basket.extensions - 1)
  end
  if is_from_basket and basket.locked_until > now then
    put_in_basket(key, basket, seat.session, seat.price)
  else
    free_seat(key)
  end
end
return 1
