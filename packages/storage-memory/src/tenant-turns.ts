import { turnOf, type Row } from './row.ts'

/** Yields the runs that start at some head rows. A run is one row, or consecutive rows of an ordering key. */
type RunsOf = (heads: readonly Row[]) => Generator<Row[]>

/** A round-robin over tenants that continues from one lease call to the next. */
export class TenantTurns {
  #last = '';

  /** Yields one run of each tenant in turn. */
  *interleave(heads: readonly Row[], runsOf: RunsOf): Generator<Row[]> {
    const hadTurn = (tenant: string): number => Number(tenant <= this.#last)
    const byTenant = new Map(heads.map((row): [string, Row[]] => [turnOf(row), []]))
    for (const row of heads) byTenant.get(turnOf(row))?.push(row)
    const tenants = [...byTenant].sort(([a], [b]) => hadTurn(a) - hadTurn(b) || (a < b ? -1 : 1))
    const turns = tenants.map(([tenant, own]) => ({ tenant, runs: runsOf(own) }))
    for (const turn of turns) {
      const next = turn.runs.next()
      if (next.done === true) continue
      turns.push(turn)
      this.#last = turn.tenant
      yield next.value
    }
  }
}
