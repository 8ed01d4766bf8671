import type { RunningService, ServiceSpace } from '../service-definition.ts'
import { probeRabbitmq } from './start-rabbit-node.ts'

export interface RabbitmqServer {
  readonly url: string
  /** `rabbitmqctl` against this very server; `undefined` where it is out of reach. */
  readonly ctl: ((args: readonly string[]) => Promise<string>) | undefined
  readonly end: () => Promise<void>
}

/** A RabbitMQ server on which every space is a vhost of its own, or a prefix where no vhost can be made. */
export function rabbitmqVhosts({ url, ctl, end }: RabbitmqServer): RunningService {
  const stock = ctl && vhostStock(url, ctl)
  return {
    url,
    openSpace: async (name) => (await stock?.take(name)) ?? prefixOnly(url, name),
    async [Symbol.asyncDispose]() {
      await stock?.clear()
      await end()
    },
  }
}

interface VhostStock {
  /** An unused vhost; undefined where none can be made. */
  take(name: string): Promise<ServiceSpace | undefined>
  /** Deletes all that are not in use. */
  clear(): Promise<void>
}

const mostAtOnce = 6

/** Each call of `rabbitmqctl` starts a virtual machine: one call makes several vhosts, and deletes those that were used. */
function vhostStock(url: string, ctl: NonNullable<RabbitmqServer['ctl']>): VhostStock {
  const user = decodeURIComponent(new URL(url).username)
  const [unused, used]: [string[], string[]] = [[], []]
  let fills = 0
  let filling: Promise<void> | undefined
  const urlOf = (name: string): string => Object.assign(new URL(url), { pathname: `/${name}` }).href
  const remove = (name: string): string => `catch rabbit_vhost:delete(<<"${name}">>, <<"tests">>)`
  const add = (name: string): string =>
    `rabbit_vhost:add(<<"${name}">>, <<"tests">>), rabbit_auth_backend_internal:set_permissions(` +
    `<<"${user}">>, <<"${name}">>, <<".*">>, <<".*">>, <<".*">>, <<"tests">>)`
  const run = (calls: readonly string[]): Promise<string> => ctl(['eval', `${calls.join(', ')}, ok.`])
  const fill = async (prefix: string): Promise<void> => {
    fills += 1
    const names = Array.from(
      { length: Math.min(fills, mostAtOnce) },
      (_, index) => `${prefix}_${String(fills)}_${String(index)}`,
    )
    const old = used.splice(0)
    try {
      await run([...old.map(remove), ...names.map(add)])
      await Promise.all(names.map((name) => probeRabbitmq(urlOf(name))))
      unused.push(...names)
    } catch (error) {
      used.push(...old, ...names)
      throw error
    } finally {
      filling = undefined
    }
  }
  return {
    async take(prefix) {
      try {
        while (unused.length === 0) await (filling ??= fill(prefix))
      } catch {
        return undefined
      }
      const name = unused.shift() ?? ''
      const giveBack = (): Promise<void> => {
        used.push(name)
        return Promise.resolve()
      }
      return { url: urlOf(name), prefix: '', [Symbol.asyncDispose]: giveBack }
    },
    async clear() {
      await filling?.catch(() => undefined)
      const left = [...used.splice(0), ...unused.splice(0)]
      // Where `rabbitmqctl` does not reach the server, none of them was made.
      if (left.length > 0) await run(left.map(remove)).catch(() => undefined)
    },
  }
}

function prefixOnly(url: string, name: string): ServiceSpace {
  return { url, prefix: `${name}.`, [Symbol.asyncDispose]: () => Promise.resolve() }
}
