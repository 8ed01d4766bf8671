/* The types that the journals of all features share. */

/** Steps number all observations in the order in which they happened. `end` is infinite if it was not observed. */
export interface Span {
  readonly start: number
  end: number
}

export interface SagaMessage {
  readonly key: string
  readonly label: string
  readonly action: string
}
