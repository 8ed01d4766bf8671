import type { LiteBusService } from './service.ts'

/** The parts that fail while the broker is unavailable. The outbox still accepts messages then. The name of a partition follows a colon. */
const brokerParts = new Set(['transport', 'topology', 'relay', 'ingress'])

/** The health of the bus, in the format of `@nestjs/terminus`. */
export interface LiteBusHealth {
  /** `down` if messages cannot be stored or handled. */
  readonly status: 'up' | 'down'
  /** Whether any part is not fully working. This is not a status, because Terminus 11 has only two. */
  readonly degraded: boolean
  /** The state of each part. */
  readonly parts: Readonly<Record<string, 'up' | 'degraded' | 'down'>>
}

/** An injectable health indicator for `@nestjs/terminus`. */
export class LiteBusHealthIndicator {
  readonly #bus: LiteBusService

  /** Called by `LiteBusModule`. */
  constructor(bus: LiteBusService) {
    this.#bus = bus
  }

  /** Probes all parts of the bus, and returns the result under `key`. */
  async check(key = 'litebus'): Promise<Record<string, LiteBusHealth>> {
    const report = await this.#bus.unwrap().health()
    const failed = report.parts.filter(({ status }) => status === 'down')
    const isBrokerOutage =
      failed.length > 0 && failed.every(({ name }) => brokerParts.has(name.replace(/:.*/u, '')))
    const states = report.parts.map(
      ({ name, status, degraded }) => [name, degraded ? 'degraded' : status] as const,
    )
    return {
      [key]: {
        status: isBrokerOutage ? 'up' : report.status,
        degraded: states.some(([, state]) => state !== 'up'),
        parts: Object.fromEntries(states),
      },
    }
  }
}
