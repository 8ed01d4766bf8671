import type { AmqpDriverChannel, AmqpDriverConnection } from './driver.ts'

/** Runs work on a temporary channel, so that a refusal closes only that channel. */
export async function onScratchChannel<T>(
  driver: AmqpDriverConnection,
  work: (channel: AmqpDriverChannel) => Promise<T>,
): Promise<T> {
  const channel = await openChannel(driver)
  try {
    return await work(channel)
  } finally {
    await closeQuietly(channel)
  }
}

const maxIdleChannels = 16
const idleChannels = new WeakMap<AmqpDriverConnection, AmqpDriverChannel[]>()

/** The same for frequent work that leaves no state: the channel serves later calls, which saves them two round trips. */
export async function onReusedChannel(
  driver: AmqpDriverConnection,
  work: (channel: AmqpDriverChannel) => Promise<unknown>,
): Promise<void> {
  const idle = idleChannels.get(driver) ?? []
  idleChannels.set(driver, idle)
  const channel = idle.pop() ?? (await openChannel(driver))
  try {
    await work(channel)
  } catch (error) {
    await closeQuietly(channel)
    throw error
  }
  if (idle.length < maxIdleChannels) idle.push(channel)
  else await closeQuietly(channel)
}

async function openChannel(driver: AmqpDriverConnection): Promise<AmqpDriverChannel> {
  const channel = await driver.createChannel()
  // The failed call rejects with the same reason; without a listener the event would end the process.
  channel.on('error', () => undefined)
  return channel
}

/** Closes a channel that may be closed already. */
export async function closeQuietly(channel: AmqpDriverChannel): Promise<void> {
  try {
    await channel.close()
  } catch {
    // It was closed by the broker or with its connection.
  }
}
