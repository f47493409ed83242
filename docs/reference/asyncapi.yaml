# Generated from the code. Update with npm run reference
asyncapi: 3.0.0
info:
  title: Topics of Seatlog
  version: 0.17.0
  description: Amounts are in minor units, and times in milliseconds since the epoch. Ignore unknown fields.
defaultContentType: application/json
servers:
  demo:
    host: localhost:9092
    protocol: kafka
channels:
  reservation-events:
    address: reservation-events
    description: What buyers have asked for, before the database decides. For confirmed orders, read payment-events.
    bindings:
      kafka:
        partitions: 6
        topicConfiguration:
          cleanup.policy:
            - delete
    messages:
      ReservationCreated:
        description: The seat is locked and paid for. The database may still reject the order.
        bindings:
          kafka:
            key:
              type: string
              description: The seat id, unless PARTITION_KEY is set
        payload:
          type: object
          properties:
            type:
              type: string
              const: ReservationCreated
            version:
              type: integer
              minimum: 1
              maximum: 2
              description: Version of the format
            reservationId:
              type: string
              format: uuid
              pattern: ^([0-9a-fA-F]{8}-[0-9a-fA-F]{4}-[1-8][0-9a-fA-F]{3}-[89abAB][0-9a-fA-F]{3}-[0-9a-fA-F]{12}|00000000-0000-0000-0000-000000000000|[fF]{8}-[fF]{4}-[fF]{4}-[fF]{4}-[fF]{12})$
            orderId:
              type: string
              format: uuid
              pattern: ^([0-9a-fA-F]{8}-[0-9a-fA-F]{4}-[1-8][0-9a-fA-F]{3}-[89abAB][0-9a-fA-F]{3}-[0-9a-fA-F]{12}|00000000-0000-0000-0000-000000000000|[fF]{8}-[fF]{4}-[fF]{4}-[fF]{4}-[fF]{12})$
            eventId:
              type: string
              pattern: ^[A-Za-z0-9][A-Za-z0-9_-]{0,47}$
              description: Event id
              examples:
                - spring-gala
            seatId:
              type: string
              pattern: ^[A-Za-z0-9][A-Za-z0-9_-]{0,47}:[A-Za-z0-9]{1,12}-[A-Za-z0-9]{1,6}-[1-9][0-9]{0,4}$
              description: Seat id
              examples:
                - spring-gala:A-12-7
            userId:
              type: string
              maxLength: 64
              pattern: ^[A-Za-z0-9][A-Za-z0-9._@+-]*$
            epoch:
              type: integer
              exclusiveMinimum: 0
              maximum: 9007199254740991
            occurredAt:
              type: integer
              minimum: 0
              maximum: 9007199254740991
            price:
              type: object
              properties:
                amount:
                  type: integer
                  minimum: 0
                  maximum: 2147483647
                currency:
                  type: string
                  pattern: ^[A-Z]{3}$
              required:
                - amount
                - currency
            orderSeats:
              minItems: 1
              maxItems: 20
              type: array
              items:
                type: object
                properties:
                  seatId:
                    type: string
                    pattern: ^[A-Za-z0-9][A-Za-z0-9_-]{0,47}:[A-Za-z0-9]{1,12}-[A-Za-z0-9]{1,6}-[1-9][0-9]{0,4}$
                    description: Seat id
                    examples:
                      - spring-gala:A-12-7
                  epoch:
                    type: integer
                    exclusiveMinimum: 0
                    maximum: 9007199254740991
                  amount:
                    type: integer
                    minimum: 0
                    maximum: 2147483647
                required:
                  - seatId
                  - epoch
                  - amount
            paymentReference:
              type: string
              minLength: 1
              maxLength: 128
              description: The provider's id of the payment, `free`, or `guest` or `box-office` if an operator has issued the order
            lockedUntil:
              type: integer
              minimum: 0
              maximum: 9007199254740991
            sessionId:
              type: string
              pattern: ^[\w-]{1,64}$
            hasEmail:
              description: The buyer gave an e-mail address, which the log does not contain
              type: boolean
              const: true
          required:
            - type
            - version
            - reservationId
            - orderId
            - eventId
            - seatId
            - userId
            - epoch
            - occurredAt
            - price
            - orderSeats
            - paymentReference
            - lockedUntil
      ReservationCancelled:
        description: The whole order is to be cancelled. There is one record per seat.
        bindings:
          kafka:
            key:
              type: string
              description: The seat id, unless PARTITION_KEY is set
        payload:
          type: object
          properties:
            type:
              type: string
              const: ReservationCancelled
            version:
              type: integer
              minimum: 1
              maximum: 2
              description: Version of the format
            reservationId:
              type: string
              format: uuid
              pattern: ^([0-9a-fA-F]{8}-[0-9a-fA-F]{4}-[1-8][0-9a-fA-F]{3}-[89abAB][0-9a-fA-F]{3}-[0-9a-fA-F]{12}|00000000-0000-0000-0000-000000000000|[fF]{8}-[fF]{4}-[fF]{4}-[fF]{4}-[fF]{12})$
            orderId:
              type: string
              format: uuid
              pattern: ^([0-9a-fA-F]{8}-[0-9a-fA-F]{4}-[1-8][0-9a-fA-F]{3}-[89abAB][0-9a-fA-F]{3}-[0-9a-fA-F]{12}|00000000-0000-0000-0000-000000000000|[fF]{8}-[fF]{4}-[fF]{4}-[fF]{4}-[fF]{12})$
            eventId:
              type: string
              pattern: ^[A-Za-z0-9][A-Za-z0-9_-]{0,47}$
              description: Event id
              examples:
                - spring-gala
            seatId:
              type: string
              pattern: ^[A-Za-z0-9][A-Za-z0-9_-]{0,47}:[A-Za-z0-9]{1,12}-[A-Za-z0-9]{1,6}-[1-9][0-9]{0,4}$
              description: Seat id
              examples:
                - spring-gala:A-12-7
            userId:
              type: string
              maxLength: 64
              pattern: ^[A-Za-z0-9][A-Za-z0-9._@+-]*$
            epoch:
              type: integer
              exclusiveMinimum: 0
              maximum: 9007199254740991
            occurredAt:
              type: integer
              minimum: 0
              maximum: 9007199254740991
            price:
              type: object
              properties:
                amount:
                  type: integer
                  minimum: 0
                  maximum: 2147483647
                currency:
                  type: string
                  pattern: ^[A-Z]{3}$
              required:
                - amount
                - currency
            orderSeats:
              minItems: 1
              maxItems: 20
              type: array
              items:
                type: object
                properties:
                  seatId:
                    type: string
                    pattern: ^[A-Za-z0-9][A-Za-z0-9_-]{0,47}:[A-Za-z0-9]{1,12}-[A-Za-z0-9]{1,6}-[1-9][0-9]{0,4}$
                    description: Seat id
                    examples:
                      - spring-gala:A-12-7
                  epoch:
                    type: integer
                    exclusiveMinimum: 0
                    maximum: 9007199254740991
                  amount:
                    type: integer
                    minimum: 0
                    maximum: 2147483647
                required:
                  - seatId
                  - epoch
                  - amount
          required:
            - type
            - version
            - reservationId
            - orderId
            - eventId
            - seatId
            - userId
            - epoch
            - occurredAt
            - price
            - orderSeats
      SeatReturned:
        description: The buyer returns one seat of a confirmed order.
        bindings:
          kafka:
            key:
              type: string
              description: The seat id, unless PARTITION_KEY is set
        payload:
          type: object
          properties:
            type:
              type: string
              const: SeatReturned
            version:
              type: integer
              minimum: 1
              maximum: 2
              description: Version of the format
            reservationId:
              type: string
              format: uuid
              pattern: ^([0-9a-fA-F]{8}-[0-9a-fA-F]{4}-[1-8][0-9a-fA-F]{3}-[89abAB][0-9a-fA-F]{3}-[0-9a-fA-F]{12}|00000000-0000-0000-0000-000000000000|[fF]{8}-[fF]{4}-[fF]{4}-[fF]{4}-[fF]{12})$
            orderId:
              type: string
              format: uuid
              pattern: ^([0-9a-fA-F]{8}-[0-9a-fA-F]{4}-[1-8][0-9a-fA-F]{3}-[89abAB][0-9a-fA-F]{3}-[0-9a-fA-F]{12}|00000000-0000-0000-0000-000000000000|[fF]{8}-[fF]{4}-[fF]{4}-[fF]{4}-[fF]{12})$
            eventId:
              type: string
              pattern: ^[A-Za-z0-9][A-Za-z0-9_-]{0,47}$
              description: Event id
              examples:
                - spring-gala
            seatId:
              type: string
              pattern: ^[A-Za-z0-9][A-Za-z0-9_-]{0,47}:[A-Za-z0-9]{1,12}-[A-Za-z0-9]{1,6}-[1-9][0-9]{0,4}$
              description: Seat id
              examples:
                - spring-gala:A-12-7
            userId:
              type: string
              maxLength: 64
              pattern: ^[A-Za-z0-9][A-Za-z0-9._@+-]*$
            epoch:
              type: integer
              exclusiveMinimum: 0
              maximum: 9007199254740991
            occurredAt:
              type: integer
              minimum: 0
              maximum: 9007199254740991
            price:
              type: object
              properties:
                amount:
                  type: integer
                  minimum: 0
                  maximum: 2147483647
                currency:
                  type: string
                  pattern: ^[A-Z]{3}$
              required:
                - amount
                - currency
            orderSeats:
              minItems: 1
              maxItems: 20
              type: array
              items:
                type: object
                properties:
                  seatId:
                    type: string
                    pattern: ^[A-Za-z0-9][A-Za-z0-9_-]{0,47}:[A-Za-z0-9]{1,12}-[A-Za-z0-9]{1,6}-[1-9][0-9]{0,4}$
                    description: Seat id
                    examples:
                      - spring-gala:A-12-7
                  epoch:
                    type: integer
                    exclusiveMinimum: 0
                    maximum: 9007199254740991
                  amount:
                    type: integer
                    minimum: 0
                    maximum: 2147483647
                required:
                  - seatId
                  - epoch
                  - amount
          required:
            - type
            - version
            - reservationId
            - orderId
            - eventId
            - seatId
            - userId
            - epoch
            - occurredAt
            - price
            - orderSeats
  refund-events:
    address: refund-events
    description: One record for each seat that has ended, and for each seat of a duplicate payment. It moves no money.
    bindings:
      kafka:
        partitions: 6
        topicConfiguration:
          cleanup.policy:
            - delete
    messages:
      RefundRequested:
        bindings:
          kafka:
            key:
              type: string
              description: As in reservation-events
        payload:
          type: object
          properties:
            type:
              type: string
              const: RefundRequested
            version:
              type: integer
              minimum: 1
              maximum: 1
              description: Version of the format
            reservationId:
              type: string
              format: uuid
              pattern: ^([0-9a-fA-F]{8}-[0-9a-fA-F]{4}-[1-8][0-9a-fA-F]{3}-[89abAB][0-9a-fA-F]{3}-[0-9a-fA-F]{12}|00000000-0000-0000-0000-000000000000|[fF]{8}-[fF]{4}-[fF]{4}-[fF]{4}-[fF]{12})$
            orderId:
              type: string
              format: uuid
              pattern: ^([0-9a-fA-F]{8}-[0-9a-fA-F]{4}-[1-8][0-9a-fA-F]{3}-[89abAB][0-9a-fA-F]{3}-[0-9a-fA-F]{12}|00000000-0000-0000-0000-000000000000|[fF]{8}-[fF]{4}-[fF]{4}-[fF]{4}-[fF]{12})$
            eventId:
              type: string
              pattern: ^[A-Za-z0-9][A-Za-z0-9_-]{0,47}$
              description: Event id
              examples:
                - spring-gala
            seatId:
              type: string
              pattern: ^[A-Za-z0-9][A-Za-z0-9_-]{0,47}:[A-Za-z0-9]{1,12}-[A-Za-z0-9]{1,6}-[1-9][0-9]{0,4}$
              description: Seat id
              examples:
                - spring-gala:A-12-7
            userId:
              type: string
              maxLength: 64
              pattern: ^[A-Za-z0-9][A-Za-z0-9._@+-]*$
            epoch:
              type: integer
              exclusiveMinimum: 0
              maximum: 9007199254740991
            occurredAt:
              type: integer
              minimum: 0
              maximum: 9007199254740991
            price:
              type: object
              properties:
                amount:
                  type: integer
                  minimum: 0
                  maximum: 2147483647
                currency:
                  type: string
                  pattern: ^[A-Z]{3}$
              required:
                - amount
                - currency
            refundId:
              type: string
              format: uuid
              pattern: ^([0-9a-fA-F]{8}-[0-9a-fA-F]{4}-[1-8][0-9a-fA-F]{3}-[89abAB][0-9a-fA-F]{3}-[0-9a-fA-F]{12}|00000000-0000-0000-0000-000000000000|[fF]{8}-[fF]{4}-[fF]{4}-[fF]{4}-[fF]{12})$
            reason:
              type: string
              minLength: 1
              maxLength: 64
            paymentReference:
              anyOf:
                - type: string
                  minLength: 1
                  maxLength: 128
                - type: "null"
          required:
            - type
            - version
            - reservationId
            - orderId
            - eventId
            - seatId
            - userId
            - epoch
            - occurredAt
            - price
            - refundId
            - reason
            - paymentReference
  payment-events:
    address: payment-events
    description: What the database has decided about each order, and what the provider has returned. Records can repeat.
    bindings:
      kafka:
        partitions: 6
        topicConfiguration:
          cleanup.policy:
            - delete
    messages:
      CaptureRequested:
        title: Order confirmed
        description: The database has confirmed this order, which may be free.
        bindings:
          kafka:
            key:
              type: string
              description: The order id
        payload:
          type: object
          properties:
            type:
              type: string
              const: CaptureRequested
            version:
              type: integer
              minimum: 1
              maximum: 1
              description: Version of the format
            messageId:
              type: string
              format: uuid
              pattern: ^([0-9a-fA-F]{8}-[0-9a-fA-F]{4}-[1-8][0-9a-fA-F]{3}-[89abAB][0-9a-fA-F]{3}-[0-9a-fA-F]{12}|00000000-0000-0000-0000-000000000000|[fF]{8}-[fF]{4}-[fF]{4}-[fF]{4}-[fF]{12})$
              description: The same in every copy of a record
            orderId:
              type: string
              format: uuid
              pattern: ^([0-9a-fA-F]{8}-[0-9a-fA-F]{4}-[1-8][0-9a-fA-F]{3}-[89abAB][0-9a-fA-F]{3}-[0-9a-fA-F]{12}|00000000-0000-0000-0000-000000000000|[fF]{8}-[fF]{4}-[fF]{4}-[fF]{4}-[fF]{12})$
            eventId:
              type: string
              pattern: ^[A-Za-z0-9][A-Za-z0-9_-]{0,47}$
              description: Event id
              examples:
                - spring-gala
            paymentReference:
              type: string
              minLength: 1
              maxLength: 128
              description: The provider's id of the payment, `free`, or `guest` or `box-office` if an operator has issued the order
            total:
              type: object
              properties:
                amount:
                  type: integer
                  minimum: 0
                  maximum: 42949672940
                currency:
                  type: string
                  pattern: ^[A-Z]{3}$
              required:
                - amount
                - currency
              description: The amount that the provider has authorized, which is 0 for an order of the box office
            occurredAt:
              type: integer
              minimum: 0
              maximum: 9007199254740991
            seats:
              description: Missing in the records of releases up to 0.3.0
              type: array
              items:
                type: object
                properties:
                  seatId:
                    type: string
                    pattern: ^[A-Za-z0-9][A-Za-z0-9_-]{0,47}:[A-Za-z0-9]{1,12}-[A-Za-z0-9]{1,6}-[1-9][0-9]{0,4}$
                    description: Seat id
                    examples:
                      - spring-gala:A-12-7
                  amount:
                    type: integer
                    minimum: 0
                    maximum: 2147483647
                required:
                  - seatId
                  - amount
          required:
            - type
            - version
            - messageId
            - orderId
            - eventId
            - paymentReference
            - total
            - occurredAt
      ReturnRequested:
        title: Seats ended
        description: These seats were rejected, cancelled or returned. An empty list only returns a duplicate payment.
        bindings:
          kafka:
            key:
              type: string
              description: The order id
        payload:
          type: object
          properties:
            type:
              type: string
              const: ReturnRequested
            version:
              type: integer
              minimum: 1
              maximum: 1
              description: Version of the format
            messageId:
              type: string
              format: uuid
              pattern: ^([0-9a-fA-F]{8}-[0-9a-fA-F]{4}-[1-8][0-9a-fA-F]{3}-[89abAB][0-9a-fA-F]{3}-[0-9a-fA-F]{12}|00000000-0000-0000-0000-000000000000|[fF]{8}-[fF]{4}-[fF]{4}-[fF]{4}-[fF]{12})$
              description: The same in every copy of a record
            orderId:
              type: string
              format: uuid
              pattern: ^([0-9a-fA-F]{8}-[0-9a-fA-F]{4}-[1-8][0-9a-fA-F]{3}-[89abAB][0-9a-fA-F]{3}-[0-9a-fA-F]{12}|00000000-0000-0000-0000-000000000000|[fF]{8}-[fF]{4}-[fF]{4}-[fF]{4}-[fF]{12})$
            eventId:
              type: string
              pattern: ^[A-Za-z0-9][A-Za-z0-9_-]{0,47}$
              description: Event id
              examples:
                - spring-gala
            paymentReference:
              type: string
              minLength: 1
              maxLength: 128
              description: The provider's id of the payment, `free`, or `guest` or `box-office` if an operator has issued the order
            total:
              type: object
              properties:
                amount:
                  type: integer
                  minimum: 0
                  maximum: 42949672940
                currency:
                  type: string
                  pattern: ^[A-Z]{3}$
              required:
                - amount
                - currency
              description: The amount that the provider has authorized, which is 0 for an order of the box office
            occurredAt:
              type: integer
              minimum: 0
              maximum: 9007199254740991
            seats:
              description: All seats of the order that have ended so far. Missing in the records of releases up to 0.3.0
              type: array
              items:
                type: object
                properties:
                  seatId:
                    type: string
                    pattern: ^[A-Za-z0-9][A-Za-z0-9_-]{0,47}:[A-Za-z0-9]{1,12}-[A-Za-z0-9]{1,6}-[1-9][0-9]{0,4}$
                    description: Seat id
                    examples:
                      - spring-gala:A-12-7
                  amount:
                    type: integer
                    minimum: 0
                    maximum: 2147483647
                  reason:
                    type: string
                required:
                  - seatId
                  - amount
                  - reason
          required:
            - type
            - version
            - messageId
            - orderId
            - eventId
            - paymentReference
            - total
            - occurredAt
      PaymentReturned:
        description: The provider has confirmed that the buyer has the money of these seats.
        bindings:
          kafka:
            key:
              type: string
              description: The order id
        payload:
          type: object
          properties:
            type:
              type: string
              const: PaymentReturned
            version:
              type: integer
              minimum: 1
              maximum: 1
              description: Version of the format
            messageId:
              type: string
              format: uuid
              pattern: ^([0-9a-fA-F]{8}-[0-9a-fA-F]{4}-[1-8][0-9a-fA-F]{3}-[89abAB][0-9a-fA-F]{3}-[0-9a-fA-F]{12}|00000000-0000-0000-0000-000000000000|[fF]{8}-[fF]{4}-[fF]{4}-[fF]{4}-[fF]{12})$
              description: The same in every copy of a record
            orderId:
              type: string
              format: uuid
              pattern: ^([0-9a-fA-F]{8}-[0-9a-fA-F]{4}-[1-8][0-9a-fA-F]{3}-[89abAB][0-9a-fA-F]{3}-[0-9a-fA-F]{12}|00000000-0000-0000-0000-000000000000|[fF]{8}-[fF]{4}-[fF]{4}-[fF]{4}-[fF]{12})$
            eventId:
              type: string
              pattern: ^[A-Za-z0-9][A-Za-z0-9_-]{0,47}$
              description: Event id
              examples:
                - spring-gala
            paymentReference:
              type: string
              minLength: 1
              maxLength: 128
              description: The provider's id of the payment, `free`, or `guest` or `box-office` if an operator has issued the order
            total:
              type: object
              properties:
                amount:
                  type: integer
                  minimum: 0
                  maximum: 42949672940
                currency:
                  type: string
                  pattern: ^[A-Z]{3}$
              required:
                - amount
                - currency
              description: The amount that the provider has authorized, which is 0 for an order of the box office
            occurredAt:
              type: integer
              minimum: 0
              maximum: 9007199254740991
            seatIds:
              type: array
              items:
                type: string
                pattern: ^[A-Za-z0-9][A-Za-z0-9_-]{0,47}:[A-Za-z0-9]{1,12}-[A-Za-z0-9]{1,6}-[1-9][0-9]{0,4}$
                description: Seat id
                examples:
                  - spring-gala:A-12-7
            amount:
              type: integer
              minimum: 0
              maximum: 42949672940
            how:
              type: string
              enum:
                - refunded
                - released
              description: "`released`: the money was never captured"
          required:
            - type
            - version
            - messageId
            - orderId
            - eventId
            - paymentReference
            - total
            - occurredAt
            - seatIds
            - amount
            - how
  reservation-events.dlq:
    address: reservation-events.dlq
    description: Records that cannot be processed, byte for byte, with the cause in the headers dlq.*.
    bindings:
      kafka:
        partitions: 1
        topicConfiguration:
          cleanup.policy:
            - delete
    messages:
      Record:
        contentType: application/octet-stream
        bindings:
          kafka:
            key:
              type: string
              description: That of the original record
  simulated-payments:
    address: simulated-payments
    description: Ledger of the payment simulator that runs inside the services.
    bindings:
      kafka:
        partitions: 1
        topicConfiguration:
          cleanup.policy:
            - delete
    messages:
      authorized:
        bindings:
          kafka:
            key:
              type: string
              description: The attempt id
        payload:
          type: object
          properties:
            type:
              type: string
              const: authorized
            attemptId:
              type: string
            reference:
              type: string
            orderId:
              type: string
              format: uuid
              pattern: ^([0-9a-fA-F]{8}-[0-9a-fA-F]{4}-[1-8][0-9a-fA-F]{3}-[89abAB][0-9a-fA-F]{3}-[0-9a-fA-F]{12}|00000000-0000-0000-0000-000000000000|[fF]{8}-[fF]{4}-[fF]{4}-[fF]{4}-[fF]{12})$
            eventId:
              type: string
            total:
              type: object
              properties:
                amount:
                  type: integer
                  minimum: 0
                  maximum: 42949672940
                currency:
                  type: string
                  pattern: ^[A-Z]{3}$
              required:
                - amount
                - currency
            version:
              type: integer
              minimum: 1
              maximum: 1
              description: Version of the format
          required:
            - type
            - attemptId
            - reference
            - orderId
            - total
      voided:
        bindings:
          kafka:
            key:
              type: string
              description: The attempt id
        payload:
          type: object
          properties:
            type:
              type: string
              const: voided
            attemptId:
              type: string
            version:
              type: integer
              minimum: 1
              maximum: 1
              description: Version of the format
          required:
            - type
            - attemptId
      captured:
        bindings:
          kafka:
            key:
              type: string
              description: The attempt id
        payload:
          type: object
          properties:
            type:
              type: string
              const: captured
            attemptId:
              type: string
            total:
              type: object
              properties:
                amount:
                  type: integer
                  minimum: 0
                  maximum: 42949672940
                currency:
                  type: string
                  pattern: ^[A-Z]{3}$
              required:
                - amount
                - currency
            version:
              type: integer
              minimum: 1
              maximum: 1
              description: Version of the format
          required:
            - type
            - attemptId
            - total
      refunded:
        bindings:
          kafka:
            key:
              type: string
              description: The attempt id
        payload:
          type: object
          properties:
            type:
              type: string
              const: refunded
            attemptId:
              type: string
            refundId:
              type: string
            total:
              type: object
              properties:
                amount:
                  type: integer
                  minimum: 0
                  maximum: 42949672940
                currency:
                  type: string
                  pattern: ^[A-Z]{3}$
              required:
                - amount
                - currency
            version:
              type: integer
              minimum: 1
              maximum: 1
              description: Version of the format
          required:
            - type
            - attemptId
            - refundId
            - total
  seat-states:
    address: seat-states
    description: What the database has decided about each seat. A tombstone deletes it. Read with read_committed.
    bindings:
      kafka:
        partitions: 1
        topicConfiguration:
          cleanup.policy:
            - compact
    messages:
      SOLD:
        bindings:
          kafka:
            key:
              type: string
              description: The seat id
        payload:
          type: object
          properties:
            status:
              type: string
              const: SOLD
            reservationId:
              type: string
              format: uuid
              pattern: ^([0-9a-fA-F]{8}-[0-9a-fA-F]{4}-[1-8][0-9a-fA-F]{3}-[89abAB][0-9a-fA-F]{3}-[0-9a-fA-F]{12}|00000000-0000-0000-0000-000000000000|[fF]{8}-[fF]{4}-[fF]{4}-[fF]{4}-[fF]{12})$
            epoch:
              type: integer
              exclusiveMinimum: 0
              maximum: 9007199254740991
            version:
              type: integer
              exclusiveMinimum: 0
              maximum: 9007199254740991
            format:
              type: integer
              minimum: 1
              maximum: 1
              description: Version of the format
          required:
            - status
            - reservationId
            - epoch
            - version
      FREE:
        bindings:
          kafka:
            key:
              type: string
              description: The seat id
        payload:
          type: object
          properties:
            status:
              type: string
              const: FREE
            epoch:
              type: integer
              exclusiveMinimum: 0
              maximum: 9007199254740991
            version:
              type: integer
              exclusiveMinimum: 0
              maximum: 9007199254740991
            format:
              type: integer
              minimum: 1
              maximum: 1
              description: Version of the format
          required:
            - status
            - epoch
            - version
  event-statistics:
    address: event-statistics
    description: Orders and revenue per minute, before the database decides. Read with read_committed.
    bindings:
      kafka:
        partitions: 6
        topicConfiguration:
          cleanup.policy:
            - compact
    messages:
      Record:
        bindings:
          kafka:
            key:
              type: string
              description: See ARCHITECTURE.md#derived-topics
        payload:
          type: object
          properties:
            eventId:
              type: string
              pattern: ^[A-Za-z0-9][A-Za-z0-9_-]{0,47}$
              description: Event id
              examples:
                - spring-gala
            minute:
              type: integer
              minimum: -9007199254740991
              maximum: 9007199254740991
            orders:
              type: integer
              minimum: -9007199254740991
              maximum: 9007199254740991
            cancellations:
              type: integer
              minimum: -9007199254740991
              maximum: 9007199254740991
            revenue:
              type: integer
              minimum: -9007199254740991
              maximum: 9007199254740991
            currency:
              type: string
              pattern: ^[A-Z]{3}$
            version:
              type: integer
              minimum: 1
              maximum: 2
              description: Version of the format
            ordered:
              type: array
              items:
                type: string
                format: uuid
                pattern: ^([0-9a-fA-F]{8}-[0-9a-fA-F]{4}-[1-8][0-9a-fA-F]{3}-[89abAB][0-9a-fA-F]{3}-[0-9a-fA-F]{12}|00000000-0000-0000-0000-000000000000|[fF]{8}-[fF]{4}-[fF]{4}-[fF]{4}-[fF]{12})$
            cancelled:
              type: array
              items:
                type: string
                format: uuid
                pattern: ^([0-9a-fA-F]{8}-[0-9a-fA-F]{4}-[1-8][0-9a-fA-F]{3}-[89abAB][0-9a-fA-F]{3}-[0-9a-fA-F]{12}|00000000-0000-0000-0000-000000000000|[fF]{8}-[fF]{4}-[fF]{4}-[fF]{4}-[fF]{12})$
          required:
            - eventId
            - minute
            - orders
            - cancellations
            - revenue
            - currency
  waiting-room:
    address: waiting-room
    description: Proposed changes of the queues. They may be repeated, late or in conflict.
    bindings:
      kafka:
        partitions: 1
        topicConfiguration:
          cleanup.policy:
            - delete
    messages:
      Opened:
        bindings:
          kafka:
            key:
              type: string
              description: The event id
        payload:
          type: object
          properties:
            type:
              type: string
              const: Opened
            eventId:
              type: string
              pattern: ^[A-Za-z0-9][A-Za-z0-9_-]{0,47}$
              description: Event id
              examples:
                - spring-gala
            queueId:
              type: integer
              minimum: 0
              maximum: 9007199254740991
            at:
              type: integer
              minimum: 0
              maximum: 9007199254740991
            sale:
              type: object
              properties:
                revision:
                  type: integer
                  minimum: -9007199254740991
                  maximum: 9007199254740991
                startsAt:
                  anyOf:
                    - type: integer
                      minimum: -9007199254740991
                      maximum: 9007199254740991
                    - type: "null"
                endsAt:
                  type: integer
                  minimum: -9007199254740991
                  maximum: 9007199254740991
              required:
                - revision
                - startsAt
                - endsAt
            draw:
              anyOf:
                - type: object
                  properties:
                    maxPerAddress:
                      type: integer
                      minimum: 0
                      maximum: 9007199254740991
                  required:
                    - maxPerAddress
                - type: "null"
            control:
              type: object
              properties:
                isPaused:
                  type: boolean
                maxPace:
                  anyOf:
                    - type: integer
                      minimum: 1
                      maximum: 100000
                    - type: "null"
                pace:
                  anyOf:
                    - type: integer
                      minimum: 1
                      maximum: 100000
                    - type: "null"
              required:
                - isPaused
                - maxPace
            replaces:
              type: integer
              minimum: 0
              maximum: 9007199254740991
            version:
              type: integer
              minimum: 1
              maximum: 1
              description: Version of the format
          required:
            - type
            - eventId
            - queueId
            - at
            - draw
      Joined:
        bindings:
          kafka:
            key:
              type: string
              description: The event id
        payload:
          type: object
          properties:
            type:
              type: string
              const: Joined
            eventId:
              type: string
              pattern: ^[A-Za-z0-9][A-Za-z0-9_-]{0,47}$
              description: Event id
              examples:
                - spring-gala
            queueId:
              type: integer
              minimum: 0
              maximum: 9007199254740991
            at:
              type: integer
              minimum: 0
              maximum: 9007199254740991
            sessionId:
              type: string
              minLength: 1
              maxLength: 64
            earlyFrom:
              type: string
            lateFrom:
              type: string
            replaces:
              type: integer
              minimum: 0
              maximum: 9007199254740991
            isAway:
              type: boolean
            pollMs:
              type: integer
              minimum: 0
              maximum: 9007199254740991
            version:
              type: integer
              minimum: 1
              maximum: 1
              description: Version of the format
          required:
            - type
            - eventId
            - queueId
            - at
            - sessionId
      Present:
        bindings:
          kafka:
            key:
              type: string
              description: The event id
        payload:
          type: object
          properties:
            type:
              type: string
              const: Present
            eventId:
              type: string
              pattern: ^[A-Za-z0-9][A-Za-z0-9_-]{0,47}$
              description: Event id
              examples:
                - spring-gala
            queueId:
              type: integer
              minimum: 0
              maximum: 9007199254740991
            at:
              type: integer
              minimum: 0
              maximum: 9007199254740991
            numbers:
              type: array
              items:
                type: integer
                minimum: 0
                maximum: 9007199254740991
            pollMs:
              type: integer
              minimum: 0
              maximum: 9007199254740991
            load:
              type: object
              properties:
                api:
                  type: string
                coreShare:
                  type: number
                  exclusiveMinimum: 0
                coreSpeed:
                  type: number
                  exclusiveMinimum: 0
                setPace:
                  type: number
                  exclusiveMinimum: 0
                isSlow:
                  type: boolean
                isProviderSlow:
                  type: boolean
                confirmedPerSecond:
                  type:
                    - number
                    - "null"
                workersPerSecond:
                  type: number
                  exclusiveMinimum: 0
                backlog:
                  type: number
                  minimum: 0
                newcomers:
                  type: integer
                  minimum: 0
                  maximum: 9007199254740991
              required:
                - api
                - coreShare
                - coreSpeed
                - isSlow
                - isProviderSlow
                - confirmedPerSecond
            version:
              type: integer
              minimum: 1
              maximum: 1
              description: Version of the format
          required:
            - type
            - eventId
            - queueId
            - at
            - numbers
      Drawn:
        bindings:
          kafka:
            key:
              type: string
              description: The event id
        payload:
          type: object
          properties:
            type:
              type: string
              const: Drawn
            eventId:
              type: string
              pattern: ^[A-Za-z0-9][A-Za-z0-9_-]{0,47}$
              description: Event id
              examples:
                - spring-gala
            queueId:
              type: integer
              minimum: 0
              maximum: 9007199254740991
            at:
              type: integer
              minimum: 0
              maximum: 9007199254740991
            sale:
              type: object
              properties:
                revision:
                  type: integer
                  minimum: -9007199254740991
                  maximum: 9007199254740991
                startsAt:
                  anyOf:
                    - type: integer
                      minimum: -9007199254740991
                      maximum: 9007199254740991
                    - type: "null"
                endsAt:
                  type: integer
                  minimum: -9007199254740991
                  maximum: 9007199254740991
              required:
                - revision
                - startsAt
                - endsAt
            seed:
              type: string
            pollMs:
              type: integer
              minimum: 0
              maximum: 9007199254740991
            version:
              type: integer
              minimum: 1
              maximum: 1
              description: Version of the format
          required:
            - type
            - eventId
            - queueId
            - at
            - seed
      Admitted:
        bindings:
          kafka:
            key:
              type: string
              description: The event id
        payload:
          type: object
          properties:
            type:
              type: string
              const: Admitted
            eventId:
              type: string
              pattern: ^[A-Za-z0-9][A-Za-z0-9_-]{0,47}$
              description: Event id
              examples:
                - spring-gala
            queueId:
              type: integer
              minimum: 0
              maximum: 9007199254740991
            at:
              type: integer
              minimum: 0
              maximum: 9007199254740991
            round:
              type: integer
              minimum: 0
              maximum: 9007199254740991
            upTo:
              type: integer
              minimum: 0
              maximum: 9007199254740991
            numbers:
              type: array
              items:
                type: integer
                minimum: 0
                maximum: 9007199254740991
            phase:
              type: string
              enum:
                - admitting
                - paused
                - last-seats
                - sold-out
            seatsLeft:
              anyOf:
                - type: integer
                  minimum: 0
                  maximum: 9007199254740991
                - type: "null"
            outlook:
              type: object
              properties:
                likelyTurns:
                  type: integer
                  minimum: 0
                  maximum: 9007199254740991
                possibleTurns:
                  type: integer
                  minimum: 0
                  maximum: 9007199254740991
                turnsPerSecond:
                  type: number
              required:
                - likelyTurns
                - possibleTurns
                - turnsPerSecond
            pace:
              type: object
              properties:
                perSecond:
                  type: number
                limit:
                  type: string
                  enum:
                    - growth
                    - setting
                    - operator
                    - first-orders
                    - workers
                    - api
                    - arrivals
                    - provider
                    - seats
                    - shoppers
              required:
                - perSecond
                - limit
            shopPace:
              type: object
              properties:
                perSecond:
                  type: number
                limit:
                  type: string
                  enum:
                    - growth
                    - setting
                    - operator
                    - first-orders
                    - workers
                    - api
                    - arrivals
                    - provider
                    - seats
                    - shoppers
              required:
                - perSecond
                - limit
            isShopFull:
              type: boolean
            version:
              type: integer
              minimum: 1
              maximum: 1
              description: Version of the format
          required:
            - type
            - eventId
            - queueId
            - at
            - round
            - upTo
            - phase
            - seatsLeft
      Entered:
        bindings:
          kafka:
            key:
              type: string
              description: The event id
        payload:
          type: object
          properties:
            type:
              type: string
              const: Entered
            eventId:
              type: string
              pattern: ^[A-Za-z0-9][A-Za-z0-9_-]{0,47}$
              description: Event id
              examples:
                - spring-gala
            queueId:
              type: integer
              minimum: 0
              maximum: 9007199254740991
            at:
              type: integer
              minimum: 0
              maximum: 9007199254740991
            sessionId:
              type: string
              minLength: 1
              maxLength: 64
            version:
              type: integer
              minimum: 1
              maximum: 1
              description: Version of the format
          required:
            - type
            - eventId
            - queueId
            - at
            - sessionId
      Left:
        bindings:
          kafka:
            key:
              type: string
              description: The event id
        payload:
          type: object
          properties:
            type:
              type: string
              const: Left
            eventId:
              type: string
              pattern: ^[A-Za-z0-9][A-Za-z0-9_-]{0,47}$
              description: Event id
              examples:
                - spring-gala
            queueId:
              type: integer
              minimum: 0
              maximum: 9007199254740991
            at:
              type: integer
              minimum: 0
              maximum: 9007199254740991
            sessionId:
              type: string
              minLength: 1
              maxLength: 64
            number:
              type: integer
              minimum: 0
              maximum: 9007199254740991
            version:
              type: integer
              minimum: 1
              maximum: 1
              description: Version of the format
          required:
            - type
            - eventId
            - queueId
            - at
            - sessionId
            - number
      Ordered:
        bindings:
          kafka:
            key:
              type: string
              description: The event id
        payload:
          type: object
          properties:
            type:
              type: string
              const: Ordered
            eventId:
              type: string
              pattern: ^[A-Za-z0-9][A-Za-z0-9_-]{0,47}$
              description: Event id
              examples:
                - spring-gala
            queueId:
              type: integer
              minimum: 0
              maximum: 9007199254740991
            at:
              type: integer
              minimum: 0
              maximum: 9007199254740991
            sessionId:
              type: string
              minLength: 1
              maxLength: 64
            orderId:
              type: string
            version:
              type: integer
              minimum: 1
              maximum: 1
              description: Version of the format
          required:
            - type
            - eventId
            - queueId
            - at
            - sessionId
            - orderId
      Controlled:
        bindings:
          kafka:
            key:
              type: string
              description: The event id
        payload:
          type: object
          properties:
            type:
              type: string
              const: Controlled
            eventId:
              anyOf:
                - type: string
                  pattern: ^[A-Za-z0-9][A-Za-z0-9_-]{0,47}$
                  description: Event id
                  examples:
                    - spring-gala
                - type: string
                  const: "*"
            queueId:
              type: integer
              minimum: 0
              maximum: 9007199254740991
            at:
              type: integer
              minimum: 0
              maximum: 9007199254740991
            control:
              type: object
              properties:
                isPaused:
                  type: boolean
                maxPace:
                  anyOf:
                    - type: integer
                      minimum: 1
                      maximum: 100000
                    - type: "null"
                pace:
                  anyOf:
                    - type: integer
                      minimum: 1
                      maximum: 100000
                    - type: "null"
            isRepeated:
              type: boolean
            version:
              type: integer
              minimum: 1
              maximum: 1
              description: Version of the format
          required:
            - type
            - eventId
            - queueId
            - at
            - control
      Closed:
        bindings:
          kafka:
            key:
              type: string
              description: The event id
        payload:
          type: object
          properties:
            type:
              type: string
              const: Closed
            eventId:
              type: string
              pattern: ^[A-Za-z0-9][A-Za-z0-9_-]{0,47}$
              description: Event id
              examples:
                - spring-gala
            queueId:
              type: integer
              minimum: 0
              maximum: 9007199254740991
            at:
              type: integer
              minimum: 0
              maximum: 9007199254740991
            sale:
              type: object
              properties:
                revision:
                  type: integer
                  minimum: -9007199254740991
                  maximum: 9007199254740991
                startsAt:
                  anyOf:
                    - type: integer
                      minimum: -9007199254740991
                      maximum: 9007199254740991
                    - type: "null"
                endsAt:
                  type: integer
                  minimum: -9007199254740991
                  maximum: 9007199254740991
              required:
                - revision
                - startsAt
                - endsAt
            version:
              type: integer
              minimum: 1
              maximum: 1
              description: Version of the format
          required:
            - type
            - eventId
            - queueId
            - at
  shop-changes:
    address: shop-changes
    description: What organisers, operators and doors have changed. A restored database gets it back from here. Records can repeat.
    bindings:
      kafka:
        partitions: 1
        topicConfiguration:
          cleanup.policy:
            - delete
    messages:
      EventEdited:
        description: An event file has created or changed the event. A large event needs several records.
        bindings:
          kafka:
            key:
              type: string
              description: The id of the event, the reservation or the order, or the position of a dead letter
        payload:
          type: object
          properties:
            type:
              type: string
              const: EventEdited
            version:
              type: integer
              minimum: 1
              maximum: 4
              description: Version of the format
            eventId:
              type: string
              pattern: ^[A-Za-z0-9][A-Za-z0-9_-]{0,47}$
              description: Event id
              examples:
                - spring-gala
            edition:
              type: integer
              exclusiveMinimum: 0
              maximum: 9007199254740991
              description: Counts the changes of the event
            editedAt:
              type: integer
              minimum: 0
              maximum: 9007199254740991
            part:
              type: integer
              minimum: 0
              maximum: 9007199254740991
            parts:
              type: integer
              exclusiveMinimum: 0
              maximum: 9007199254740991
            data:
              type: string
              description: The parts together are the rows of the event as JSON, with gzip, in base64
          required:
            - type
            - version
            - eventId
            - edition
            - editedAt
            - part
            - parts
            - data
      EventCancelled:
        description: The sale has stopped for good.
        bindings:
          kafka:
            key:
              type: string
              description: The id of the event, the reservation or the order, or the position of a dead letter
        payload:
          type: object
          properties:
            type:
              type: string
              const: EventCancelled
            version:
              type: integer
              minimum: 1
              maximum: 4
              description: Version of the format
            eventId:
              type: string
              pattern: ^[A-Za-z0-9][A-Za-z0-9_-]{0,47}$
              description: Event id
              examples:
                - spring-gala
            cancelledAt:
              type: integer
              minimum: 0
              maximum: 9007199254740991
          required:
            - type
            - version
            - eventId
            - cancelledAt
      TicketAdmitted:
        description: A door has admitted the ticket.
        bindings:
          kafka:
            key:
              type: string
              description: The id of the event, the reservation or the order, or the position of a dead letter
        payload:
          type: object
          properties:
            type:
              type: string
              const: TicketAdmitted
            version:
              type: integer
              minimum: 1
              maximum: 4
              description: Version of the format
            reservationId:
              type: string
              format: uuid
              pattern: ^([0-9a-fA-F]{8}-[0-9a-fA-F]{4}-[1-8][0-9a-fA-F]{3}-[89abAB][0-9a-fA-F]{3}-[0-9a-fA-F]{12}|00000000-0000-0000-0000-000000000000|[fF]{8}-[fF]{4}-[fF]{4}-[fF]{4}-[fF]{12})$
            admittedAt:
              type: integer
              minimum: 0
              maximum: 9007199254740991
              description: Also names the admission, because a ticket can have several
            gate:
              type: string
            scanId:
              type: string
          required:
            - type
            - version
            - reservationId
            - admittedAt
            - gate
            - scanId
      AdmissionUndone:
        description: The ticket is unused again.
        bindings:
          kafka:
            key:
              type: string
              description: The id of the event, the reservation or the order, or the position of a dead letter
        payload:
          type: object
          properties:
            type:
              type: string
              const: AdmissionUndone
            version:
              type: integer
              minimum: 1
              maximum: 4
              description: Version of the format
            reservationId:
              type: string
              format: uuid
              pattern: ^([0-9a-fA-F]{8}-[0-9a-fA-F]{4}-[1-8][0-9a-fA-F]{3}-[89abAB][0-9a-fA-F]{3}-[0-9a-fA-F]{12}|00000000-0000-0000-0000-000000000000|[fF]{8}-[fF]{4}-[fF]{4}-[fF]{4}-[fF]{12})$
            admittedAt:
              type: integer
              minimum: 0
              maximum: 9007199254740991
              description: Also names the admission, because a ticket can have several
            gate:
              type: string
            undoneAt:
              type: integer
              minimum: 0
              maximum: 9007199254740991
            undoneAtGate:
              description: Null for an operator
              type:
                - string
                - "null"
          required:
            - type
            - version
            - reservationId
            - admittedAt
            - gate
            - undoneAt
            - undoneAtGate
      ContactErased:
        description: An operator has erased the name, the address and the mails of the order.
        bindings:
          kafka:
            key:
              type: string
              description: The id of the event, the reservation or the order, or the position of a dead letter
        payload:
          type: object
          properties:
            type:
              type: string
              const: ContactErased
            version:
              type: integer
              minimum: 1
              maximum: 4
              description: Version of the format
            orderId:
              type: string
              format: uuid
              pattern: ^([0-9a-fA-F]{8}-[0-9a-fA-F]{4}-[1-8][0-9a-fA-F]{3}-[89abAB][0-9a-fA-F]{3}-[0-9a-fA-F]{12}|00000000-0000-0000-0000-000000000000|[fF]{8}-[fF]{4}-[fF]{4}-[fF]{4}-[fF]{12})$
            erasureId:
              type: string
              format: uuid
              pattern: ^([0-9a-fA-F]{8}-[0-9a-fA-F]{4}-[1-8][0-9a-fA-F]{3}-[89abAB][0-9a-fA-F]{3}-[0-9a-fA-F]{12}|00000000-0000-0000-0000-000000000000|[fF]{8}-[fF]{4}-[fF]{4}-[fF]{4}-[fF]{12})$
          required:
            - type
            - version
            - orderId
            - erasureId
      PaymentEdited:
        description: An operator has retried, repaid or closed this payment. The note is left out, because it can name the buyer.
        bindings:
          kafka:
            key:
              type: string
              description: The id of the event, the reservation or the order, or the position of a dead letter
        payload:
          type: object
          properties:
            type:
              type: string
              const: PaymentEdited
            version:
              type: integer
              minimum: 1
              maximum: 4
              description: Version of the format
            orderId:
              type: string
              format: uuid
              pattern: ^([0-9a-fA-F]{8}-[0-9a-fA-F]{4}-[1-8][0-9a-fA-F]{3}-[89abAB][0-9a-fA-F]{3}-[0-9a-fA-F]{12}|00000000-0000-0000-0000-000000000000|[fF]{8}-[fF]{4}-[fF]{4}-[fF]{4}-[fF]{12})$
            reference:
              type: string
              minLength: 1
              maxLength: 128
              description: The provider's id of the payment, `free`, or `guest` or `box-office` if an operator has issued the order
            eventId:
              type: string
              pattern: ^[A-Za-z0-9][A-Za-z0-9_-]{0,47}$
              description: Event id
              examples:
                - spring-gala
            edition:
              type: integer
              exclusiveMinimum: 0
              maximum: 9007199254740991
              description: Counts the actions of operators on the payment
            editedAt:
              type: integer
              minimum: 0
              maximum: 9007199254740991
            amount:
              type: integer
              minimum: 0
              maximum: 42949672940
            currency:
              type: string
              pattern: ^[A-Z]{3}$
            status:
              type: string
              enum:
                - AUTHORIZED
                - CAPTURED
                - CANCELLED
            captureFailure:
              type:
                - string
                - "null"
            refunds:
              type: array
              items:
                type: object
                properties:
                  refundId:
                    type: string
                    format: uuid
                    pattern: ^([0-9a-fA-F]{8}-[0-9a-fA-F]{4}-[1-8][0-9a-fA-F]{3}-[89abAB][0-9a-fA-F]{3}-[0-9a-fA-F]{12}|00000000-0000-0000-0000-000000000000|[fF]{8}-[fF]{4}-[fF]{4}-[fF]{4}-[fF]{12})$
                  seatIds:
                    type: array
                    items:
                      type: string
                      pattern: ^[A-Za-z0-9][A-Za-z0-9_-]{0,47}:[A-Za-z0-9]{1,12}-[A-Za-z0-9]{1,6}-[1-9][0-9]{0,4}$
                      description: Seat id
                      examples:
                        - spring-gala:A-12-7
                  amount:
                    type: integer
                    minimum: 0
                    maximum: 9007199254740991
                  returned:
                    type: integer
                    minimum: 0
                    maximum: 9007199254740991
                  credited:
                    type: integer
                    minimum: 0
                    maximum: 9007199254740991
                  status:
                    type: string
                    enum:
                      - REQUESTED
                      - PENDING
                      - SUCCEEDED
                      - FAILED
                      - REPAID
                  earlierFailures:
                    type: array
                    items:
                      type: object
                      properties:
                        failure:
                          type:
                            - string
                            - "null"
                        at:
                          type: integer
                          minimum: 0
                          maximum: 9007199254740991
                      required:
                        - failure
                        - at
                  failure:
                    type:
                      - string
                      - "null"
                  retries:
                    type: integer
                    minimum: 0
                    maximum: 9007199254740991
                  failuresSeen:
                    type: integer
                    minimum: 0
                    maximum: 9007199254740991
                  since:
                    type: integer
                    minimum: 0
                    maximum: 9007199254740991
                required:
                  - refundId
                  - seatIds
                  - amount
                  - status
                  - failure
                  - retries
                  - failuresSeen
                  - since
            isClosed:
              type: boolean
          required:
            - type
            - version
            - orderId
            - reference
            - eventId
            - edition
            - editedAt
            - amount
            - currency
            - status
            - captureFailure
            - refunds
            - isClosed
      DeadLetterResolved:
        description: An operator has replayed or discarded this record of reservation-events, so it no longer parks its key.
        bindings:
          kafka:
            key:
              type: string
              description: The id of the event, the reservation or the order, or the position of a dead letter
        payload:
          type: object
          properties:
            type:
              type: string
              const: DeadLetterResolved
            version:
              type: integer
              minimum: 1
              maximum: 4
              description: Version of the format
            partition:
              type: integer
              minimum: 0
              maximum: 9007199254740991
            offset:
              type: integer
              minimum: 0
              maximum: 9007199254740991
            resolvedAt:
              type: integer
              minimum: 0
              maximum: 9007199254740991
          required:
            - type
            - version
            - partition
            - offset
            - resolvedAt
      ParkedRecordResolved:
        description: An operator has replayed or discarded this record of another topic than reservation-events.
        bindings:
          kafka:
            key:
              type: string
              description: The id of the event, the reservation or the order, or the position of a dead letter
        payload:
          type: object
          properties:
            type:
              type: string
              const: ParkedRecordResolved
            version:
              type: integer
              minimum: 1
              maximum: 4
              description: Version of the format
            partition:
              type: integer
              minimum: 0
              maximum: 9007199254740991
            offset:
              type: integer
              minimum: 0
              maximum: 9007199254740991
            resolvedAt:
              type: integer
              minimum: 0
              maximum: 9007199254740991
            topic:
              type: string
          required:
            - type
            - version
            - partition
            - offset
            - resolvedAt
            - topic
      DeadLettersResolved:
        description: An operator has replayed or discarded these records together.
        bindings:
          kafka:
            key:
              type: string
              description: The id of the event, the reservation or the order, or the position of a dead letter
        payload:
          type: object
          properties:
            type:
              type: string
              const: DeadLettersResolved
            version:
              type: integer
              minimum: 1
              maximum: 4
              description: Version of the format
            topic:
              type: string
            partition:
              type: integer
              minimum: 0
              maximum: 9007199254740991
            offsets:
              maxItems: 1000
              type: array
              items:
                type: integer
                minimum: 0
                maximum: 9007199254740991
            resolvedAt:
              type: integer
              minimum: 0
              maximum: 9007199254740991
          required:
            - type
            - version
            - topic
            - partition
            - offsets
            - resolvedAt
operations:
  booking-api_receive_waiting-room:
    action: receive
    channel:
      $ref: "#/channels/waiting-room"
    tags:
      - name: booking-api
  booking-api_send_reservation-events:
    action: send
    channel:
      $ref: "#/channels/reservation-events"
    tags:
      - name: booking-api
  booking-api_send_simulated-payments:
    action: send
    channel:
      $ref: "#/channels/simulated-payments"
    tags:
      - name: booking-api
  booking-api_send_waiting-room:
    action: send
    channel:
      $ref: "#/channels/waiting-room"
    tags:
      - name: booking-api
  reservation-worker_receive_reservation-events_as_db-writer:
    action: receive
    channel:
      $ref: "#/channels/reservation-events"
    tags:
      - name: reservation-worker
    bindings:
      kafka:
        groupId:
          type: string
          default: db-writer
  reservation-worker_receive_shop-changes_as_shop-changes:
    action: receive
    channel:
      $ref: "#/channels/shop-changes"
    tags:
      - name: reservation-worker
    bindings:
      kafka:
        groupId:
          type: string
          default: shop-changes
  reservation-worker_send_reservation-events.dlq:
    action: send
    channel:
      $ref: "#/channels/reservation-events.dlq"
    tags:
      - name: reservation-worker
  outbox-relay_send_payment-events:
    action: send
    channel:
      $ref: "#/channels/payment-events"
    tags:
      - name: outbox-relay
  outbox-relay_send_refund-events:
    action: send
    channel:
      $ref: "#/channels/refund-events"
    tags:
      - name: outbox-relay
  outbox-relay_send_reservation-events:
    action: send
    channel:
      $ref: "#/channels/reservation-events"
    tags:
      - name: outbox-relay
  outbox-relay_send_shop-changes:
    action: send
    channel:
      $ref: "#/channels/shop-changes"
    tags:
      - name: outbox-relay
  fulfilment_receive_refund-events_as_refund-notifier:
    action: receive
    channel:
      $ref: "#/channels/refund-events"
    tags:
      - name: fulfilment
    bindings:
      kafka:
        groupId:
          type: string
          default: refund-notifier
  fulfilment_receive_payment-events_as_payments:
    action: receive
    channel:
      $ref: "#/channels/payment-events"
    tags:
      - name: fulfilment
    bindings:
      kafka:
        groupId:
          type: string
          default: payments
  fulfilment_receive_payment-events_as_mail:
    action: receive
    channel:
      $ref: "#/channels/payment-events"
    tags:
      - name: fulfilment
    bindings:
      kafka:
        groupId:
          type: string
          default: mail
  fulfilment_receive_simulated-payments:
    action: receive
    channel:
      $ref: "#/channels/simulated-payments"
    tags:
      - name: fulfilment
  fulfilment_send_simulated-payments:
    action: send
    channel:
      $ref: "#/channels/simulated-payments"
    tags:
      - name: fulfilment
  event-statistics_receive_reservation-events_as_event-statistics:
    action: receive
    channel:
      $ref: "#/channels/reservation-events"
    tags:
      - name: event-statistics
    bindings:
      kafka:
        groupId:
          type: string
          default: event-statistics
  event-statistics_receive_event-statistics:
    action: receive
    channel:
      $ref: "#/channels/event-statistics"
    tags:
      - name: event-statistics
  event-statistics_send_event-statistics:
    action: send
    channel:
      $ref: "#/channels/event-statistics"
    tags:
      - name: event-statistics
  seat-projector_receive_reservation-events_as_seat-map:
    action: receive
    channel:
      $ref: "#/channels/reservation-events"
    tags:
      - name: seat-projector
    bindings:
      kafka:
        groupId:
          type: string
          default: seat-map
  seat-projector_receive_refund-events_as_seat-map:
    action: receive
    channel:
      $ref: "#/channels/refund-events"
    tags:
      - name: seat-projector
    bindings:
      kafka:
        groupId:
          type: string
          default: seat-map
  seat-projector_receive_reservation-events_as_seat-states:
    action: receive
    channel:
      $ref: "#/channels/reservation-events"
    tags:
      - name: seat-projector
    bindings:
      kafka:
        groupId:
          type: string
          default: seat-states
  seat-projector_receive_refund-events_as_seat-states:
    action: receive
    channel:
      $ref: "#/channels/refund-events"
    tags:
      - name: seat-projector
    bindings:
      kafka:
        groupId:
          type: string
          default: seat-states
  seat-projector_receive_reservation-events.dlq:
    action: receive
    channel:
      $ref: "#/channels/reservation-events.dlq"
    tags:
      - name: seat-projector
  seat-projector_receive_seat-states:
    action: receive
    channel:
      $ref: "#/channels/seat-states"
    tags:
      - name: seat-projector
  seat-projector_send_seat-states:
    action: send
    channel:
      $ref: "#/channels/seat-states"
    tags:
      - name: seat-projector
