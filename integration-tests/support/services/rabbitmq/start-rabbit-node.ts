import { randomUUID } from 'node:crypto'
import { mkdir, writeFile } from 'node:fs/promises'
import { delimiter, dirname, join } from 'node:path'
import { connect } from 'amqplib'
import { freePort } from '../free-port.ts'
import { createOwnedHome, type OwnedHome } from '../owned-home.ts'
import { startOwnedServer } from '../owned-server.ts'
import { runCommand } from '../run-command.ts'
import type { ServiceNode } from '../service-node.ts'
import { findRabbitmqBinaries, type RabbitmqBinaries } from './rabbitmq-binaries.ts'

export interface RabbitNodeOptions {
  /** Lines of `rabbitmq.conf` by key, such as `{ heartbeat: '2' }`. @defaultValue none */
  readonly settings?: Readonly<Record<string, string>>
  /** What the nodes of a cluster share. The first one runs the port mapper. @defaultValue nothing */
  readonly cluster?: { readonly epmdPort: number; readonly cookie: string; readonly isFirst?: boolean }
}

const maxStarts = 3
const portConflict = /eaddrinuse|dist_port_already_used|address already in use/i

/**
 * Starts a RabbitMQ node of the caller's own: own name, ports, data folder, cookie and port mapper, so that neither an
 * installed service nor another node notices it. `ctl` is `rabbitmqctl -n <node>`.
 */
export async function startRabbitNode(options: RabbitNodeOptions = {}): Promise<ServiceNode> {
  const binaries = findRabbitmqBinaries()
  if (binaries === undefined) {
    throw new Error('expected the programs of RabbitMQ, found none: install Debian rabbitmq-server')
  }
  for (let attempt = 1; ; attempt++) {
    const home = await createOwnedHome('litebus-rabbitmq-')
    try {
      return await startNode(home, binaries, options)
    } catch (error) {
      await home[Symbol.asyncDispose]()
      // RabbitMQ binds its ports seconds after they were chosen, and another process can take one in between.
      if (attempt === maxStarts || !portConflict.test(String(error))) throw error
    }
  }
}

/** Starts nodes that form one cluster. They share a port mapper and a cookie with each other only. */
export async function startRabbitCluster(
  size: number,
): Promise<AsyncDisposable & { readonly nodes: readonly ServiceNode[] }> {
  const nodes: ServiceNode[] = []
  const dispose = async (): Promise<void> => {
    for (const node of nodes.toReversed()) await node[Symbol.asyncDispose]()
  }
  const cluster = { epmdPort: await freePort(), cookie: randomUUID() }
  try {
    const first = await startRabbitNode({ cluster: { ...cluster, isFirst: true } })
    nodes.push(first)
    while (nodes.length < size) {
      const node = await startRabbitNode({ cluster })
      nodes.push(node)
      for (const command of [['stop_app'], ['join_cluster', nodeName(first.port)], ['start_app']])
        await node.ctl(command)
    }
  } catch (error) {
    await dispose()
    throw error
  }
  return { nodes, [Symbol.asyncDispose]: dispose }
}

function nodeName(port: number): string {
  return `litebus-${String(port)}@localhost`
}

async function startNode(
  home: OwnedHome,
  binaries: RabbitmqBinaries,
  options: RabbitNodeOptions,
): Promise<ServiceNode> {
  const port = await freePort()
  const url = `amqp://guest:guest@127.0.0.1:${String(port)}`
  const { node, epmdPort, env } = await describeNode(home, binaries, port, options)
  if (options.cluster === undefined || options.cluster.isFirst === true)
    await home.spawn({
      name: 'epmd',
      command: binaries.epmd,
      args: ['-address', '127.0.0.1', '-port', String(epmdPort)],
      env,
      stopSignal: 'SIGTERM',
    })
  const server = await startOwnedServer({
    launch: () =>
      home.spawn({ name: 'rabbitmq', command: binaries.server, args: [], env, stopSignal: 'SIGTERM' }),
    probe: () => probeRabbitmq(url),
    expectation: 'RabbitMQ to accept connections',
    signals: { stop: 'SIGTERM', kill: 'SIGKILL' },
  })
  return {
    ...server,
    url,
    port,
    ctl: (command) =>
      runCommand(binaries.ctl, ['-n', node, ...command], { env, cwd: home.path, timeoutMs: 180_000 }),
    [Symbol.asyncDispose]: () => home[Symbol.asyncDispose](),
  }
}

interface NodeDescription {
  readonly node: string
  readonly epmdPort: number
  readonly env: NodeJS.ProcessEnv
}

async function describeNode(
  home: OwnedHome,
  binaries: RabbitmqBinaries,
  port: number,
  { settings, cluster }: RabbitNodeOptions,
): Promise<NodeDescription> {
  const file = (name: string): string => join(home.path, name)
  const lines = {
    'listeners.tcp.1': `127.0.0.1:${String(port)}`,
    'distribution.listener.interface': '127.0.0.1',
    'log.console': 'true',
    'log.file': 'false',
    ...settings,
  }
  await mkdir(file('mnesia'))
  await writeFile(
    file('rabbitmq.conf'),
    Object.entries(lines)
      .map(([key, value]) => `${key} = ${value}\n`)
      .join(''),
  )
  await writeFile(file('enabled_plugins'), '[].\n')
  if (cluster !== undefined) await writeFile(file('.erlang.cookie'), cluster.cookie, { mode: 0o400 })
  const epmdPort = cluster?.epmdPort ?? (await freePort())
  const node = nodeName(port)
  return {
    node,
    epmdPort,
    env: {
      // The scripts must find the Erlang of this installation first.
      PATH: [dirname(binaries.epmd), process.env.PATH].join(delimiter),
      LANG: 'C.UTF-8',
      HOME: home.path,
      ERL_EPMD_PORT: String(epmdPort),
      ERL_EPMD_ADDRESS: '127.0.0.1',
      /* Its start script then becomes the server, so that our child is the server itself and not a shell before it. */
      RUNNING_UNDER_SYSTEMD: 'true',
      RABBITMQ_NODENAME: node,
      RABBITMQ_DIST_PORT: String(await freePort()),
      RABBITMQ_MNESIA_BASE: file('mnesia'),
      RABBITMQ_LOG_BASE: file('log'),
      RABBITMQ_CONFIG_FILE: file('rabbitmq'),
      RABBITMQ_ENABLED_PLUGINS_FILE: file('enabled_plugins'),
      RABBITMQ_CONF_ENV_FILE: file('no-environment-file'),
    },
  }
}

/** Resolves once a connection can be opened and closed cleanly. */
export async function probeRabbitmq(url: string): Promise<void> {
  const connection = await connect(url, { timeout: 5000 })
  connection.on('error', () => undefined)
  await connection.close()
}
