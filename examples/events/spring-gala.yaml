# yaml-language-server: $schema=event.schema.json
# A theatre with 1,000 seats.
version: 1
id: spring-gala
name: Spring Gala
venue: { name: City Theatre }
timeZone: Europe/Berlin
startsAt: 2030-05-18 19:30
currency: EUR
test: true
sections:
  - { id: A, name: Stalls, rows: 9, seats: 38, frontRows: [30, 32, 34, 36, 36], aisles: [-8, 8], price: 95 }
  - { id: B, name: Rear stalls, rows: 6, seats: 40, aisles: [-8, 8], price: 65 }
  - { id: C, name: Circle, rows: 6, seats: 40, aisles: [-10, 10], price: 45 }
  - { id: D, name: Balcony, rows: 5, seats: 40, aisles: [-10, 10], price: 25 }
