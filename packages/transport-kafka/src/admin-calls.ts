import { withTimeout, type Timeout } from '@litebus/core/adapter'

/** An admin client. */
interface Administrator {
  /** Connects. */
  connect(): Promise<void>
  /** Disconnects. */
  disconnect(): Promise<void>
}

/** Calls on an admin client that connects lazily, and reconnects after a call that no broker answered. */
export interface AdminCalls<Admin> {
  /** Runs a call, and retries it once if it gets no broker response on a reused or discarded connection. */
  call<T>(use: (admin: Admin) => Promise<T>): Promise<T>
  /** Closes it. */
  close(): Promise<void>
}

/** Dependencies of {@link createAdminCalls}. */
export interface AdminCallsSetup<Admin> {
  /** Creates an admin client. */
  readonly make: () => Admin
  /** True if the error is a broker response, so a retry on another connection would fail the same way. */
  readonly isAnswer: (error: unknown) => boolean
  /** Timeout for connecting and for each call. */
  readonly limits: Timeout
}

/** Connects on the first call. */
export function createAdminCalls<Admin extends Administrator>({
  make,
  isAnswer,
  limits,
}: AdminCallsSetup<Admin>): AdminCalls<Admin> {
  let current: Promise<Admin> | undefined
  let closed = false

  const open = async (): Promise<Admin> => {
    const admin = make()
    try {
      await withTimeout(admin.connect(), limits, () => admin.disconnect())
    } catch (error) {
      void admin.disconnect().catch(() => undefined)
      throw error
    }
    return admin
  }
  const discard = (failed: Promise<Admin>): void => {
    if (current === failed) current = undefined
    void failed.then((admin) => admin.disconnect()).catch(() => undefined)
  }

  return {
    async call(use) {
      const isOld = current !== undefined
      for (let isRepeated = false; ; isRepeated = true) {
        const used = (current ??= open())
        let admin: Admin | undefined
        try {
          admin = await used
          return await withTimeout(use(admin), limits)
        } catch (error) {
          // An error response leaves the connection usable, and other calls may be waiting on it.
          if (admin !== undefined && isAnswer(error)) throw error
          const wasTaken = current !== used
          discard(used)
          if (closed || isRepeated || !(isOld || wasTaken)) throw error
        }
      }
    },
    async close() {
      closed = true
      const last = current
      current = undefined
      const admin = await last?.catch(() => undefined)
      await admin?.disconnect()
    },
  }
}
