# yaml-language-server: $schema=event.schema.json
version: 1
id: midsummer-open-air
name: Midsummer Open Air
venue: { name: Lakeside Arena }
timeZone: Europe/Helsinki
startsAt: 2030-06-22 18:00
currency: EUR
test: true
sections:
  - { id: A, name: Front left, rows: 12, seats: 30, price: 89 }
  - { id: B, name: Front centre, rows: 12, seats: 30, price: 89 }
  - { id: C, name: Front right, rows: 12, seats: 30, price: 89 }
  - { id: D, name: Middle left, rows: 16, seats: 30, price: 64 }
  - { id: E, name: Middle centre, rows: 16, seats: 30, price: 64 }
  - { id: F, name: Middle right, rows: 16, seats: 30, price: 64 }
  - { id: G, name: Terrace left, rows: 20, seats: 30, price: 39 }
  - { id: H, name: Terrace centre, rows: 20, seats: 30, price: 39 }
  - { id: I, name: Terrace right, rows: 20, seats: 30, price: 39 }
