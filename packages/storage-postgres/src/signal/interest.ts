import type { LeaseRequest } from '@litebus/core/adapter'

/**
 * The union of the filters of one process's processors. It only grows; before the first request it matches everything.
 */
export class Interest {
  readonly #contracts = new Wanted()
  readonly #tenants = new Wanted()

  /** Contracts, or null for all of them. */
  get contracts(): readonly string[] | null {
    return this.#contracts.values
  }

  /** Tenants, or null for all of them. */
  get tenants(): readonly string[] | null {
    return this.#tenants.values
  }

  /** Adds the filter of one request; returns true if that widened the union. */
  add({ contracts, handles, tenants }: Pick<LeaseRequest, 'contracts' | 'handles' | 'tenants'>): boolean {
    const moreContracts = this.#contracts.add(contracts ?? handles?.map(({ name }) => name))
    const moreTenants = this.#tenants.add(tenants)
    return moreContracts || moreTenants
  }
}

class Wanted {
  #all = false
  readonly #some = new Set<string>()

  get values(): readonly string[] | null {
    return this.#all || this.#some.size === 0 ? null : [...this.#some]
  }

  add(wanted: readonly string[] | undefined): boolean {
    if (this.#all) return false
    if (wanted === undefined) {
      this.#all = true
      return true
    }
    const before = this.#some.size
    for (const value of wanted) this.#some.add(value)
    return this.#some.size > before
  }
}
