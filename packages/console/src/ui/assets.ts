import { client } from './client.ts'
import { fillSlots } from './fill-slots.ts'
import { localTime } from './local-time.ts'
import { styles } from './styles.ts'

const icon = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 32 32"><rect width="32" height="32" rx="8" fill="#4558dc"/>
<path d="M8 10h7M6 16h12M8 22h7M20 10l6 6-6 6" fill="none" stroke="#fff" stroke-width="2.6" stroke-linecap="round" stroke-linejoin="round"/></svg>`

/** Assets by the `asset` parameter. They are modules and not files, so that they survive an application's bundler. */
export const assets: ReadonlyMap<string, { readonly type: string; readonly text: string }> = new Map([
  ['icon', { type: 'image/svg+xml', text: icon }],
  ['styles', { type: 'text/css', text: styles }],
  [
    'script',
    {
      type: 'text/javascript',
      text: [client, localTime, fillSlots].map((script) => `(${script.toString()})()`).join(';'),
    },
  ],
])
