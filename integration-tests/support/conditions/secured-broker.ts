import type { Logger, Transport } from '@litebus/core'
import type { TokenIssuer } from '../services/kafka/token-issuer.ts'

/** Ends a condition on the side of the broker. */
export type Repair = () => unknown

/** The settings of a deployment. */
export interface Login {
  readonly password: string
  /** The only certificate that it trusts. */
  readonly ca: string
  readonly logger: Logger
}

/** A user with the permissions that the manual lists, only for objects whose names begin with its own. */
export interface Account {
  connect(login: Login): Transport
  /** Replaces the password that the broker accepts, and ends the connections that have logged in. */
  setPassword(password: string): unknown
  revoke(permission: 'read' | 'write'): Repair | Promise<Repair>
  /** For brokers on which lookups and groups need permissions too. */
  revokeAll?(): Promise<Repair>
  /** For an account that logs in with tokens instead of its password. */
  readonly issuer?: TokenIssuer
}

/** A broker that one test file owns. */
export interface SecuredBroker {
  createAccount(name: string, password: string): Account | Promise<Account>
  /** Makes it unreachable. */
  stop(): Repair | Promise<Repair>
}
