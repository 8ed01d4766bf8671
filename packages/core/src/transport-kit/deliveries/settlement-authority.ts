/** The state of the right to settle one delivery. */
type SettlementAuthorityState = 'held' | 'taken' | 'spent' | 'revoked'

/**
 * The one-shot right to settle a delivery, for transport adapters; no I/O. Call `take` before sending, then `spend` if
 * the call may have reached the broker, or `giveBack` if it certainly did not.
 */
export interface SettlementAuthority {
  /** `held`: available; `taken`: a settlement is in progress; `spent` and `revoked` are final. */
  readonly state: SettlementAuthorityState
  /** Acquires the authority. Returns false if it is taken, spent or revoked; then nothing may be sent. */
  take(): boolean
  /** The settlement may have reached the broker: moves to `spent`. */
  spend(): void
  /** Nothing was sent: moves back to `held`, unless revoked meanwhile. */
  giveBack(): void
  /** Revokes the authority because its channel, session or assignment was lost. */
  revoke(): void
}

/** Creates an authority in state `held`. */
export function createSettlementAuthority(): SettlementAuthority {
  return new OneShotAuthority()
}

/** A class, since there is one for each delivery. */
class OneShotAuthority implements SettlementAuthority {
  #state: SettlementAuthorityState = 'held'

  get state(): SettlementAuthorityState {
    return this.#state
  }

  take(): boolean {
    if (this.#state !== 'held') return false
    this.#state = 'taken'
    return true
  }

  spend(): void {
    if (this.#state === 'taken') this.#state = 'spent'
  }

  giveBack(): void {
    if (this.#state === 'taken') this.#state = 'held'
  }

  revoke(): void {
    if (this.#state !== 'spent') this.#state = 'revoked'
  }
}
