import { Injectable } from '@nestjs/common';
import { speedOfWorkers } from '@seatlog/waiting-room';
import { SeatLock } from '@seatlog/seat-lock';

const MAX_AGE_MS = 500;

/** Knows how many seats per second the workers can confirm together. */
@Injectable()
export class WorkerSpeeds {
  #seatsPerSecond: number | null = null;
  /** Infinity while a read is in flight. */
  #expiresAt = 0;

  constructor(private readonly seatLock: SeatLock) {}

  /** null without a recent report. It never waits for Redis, and keeps its value while Redis is unavailable. */
  get seatsPerSecond(): number | null {
    this.refresh();
    return this.#seatsPerSecond;
  }

  refresh(): void {
    if (performance.now() < this.#expiresAt) return;
    this.#expiresAt = Infinity;
    void this.seatLock.workerReports
      .read(Date.now())
      .then((reports) => (this.#seatsPerSecond = speedOfWorkers(reports)))
      .catch(() => {})
      .finally(() => (this.#expiresAt = performance.now() + MAX_AGE_MS));
  }
}
