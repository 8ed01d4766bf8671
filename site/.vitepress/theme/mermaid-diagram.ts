import mermaidUrl from '@mermaid-js/tiny/dist/mermaid.tiny.js?url'
import { useData } from 'vitepress'
import { defineComponent, h, onMounted, ref, watchEffect } from 'vue'

declare const mermaid: {
  initialize(options: { startOnLoad: boolean; theme: string }): void
  render(id: string, source: string): Promise<{ svg: string }>
}

let loading: Promise<unknown> | undefined
let drawn = 0

/** Mermaid is large, so it stays out of the bundle, and only a page with a diagram loads it. */
const loadMermaid = (): Promise<unknown> =>
  (loading ??= new Promise((onload, onerror) => {
    document.head.append(
      Object.assign(document.createElement('script'), { src: mermaidUrl, onload, onerror }),
    )
  }))

/** On a phone, a row of boxes becomes a column, because its labels would shrink until they are illegible. */
const fitted = (source: string): string =>
  innerWidth < 640 ? source.replace(/^flowchart LR/, 'flowchart TB') : source

/** Shows the source of a diagram until it is drawn. */
export const MermaidDiagram = defineComponent(
  (props: { source: string }) => {
    const { isDark } = useData()
    const svg = ref<string>()
    async function draw(source: string, theme: string): Promise<void> {
      await loadMermaid()
      mermaid.initialize({ startOnLoad: false, theme })
      svg.value = (await mermaid.render(`diagram-${String(drawn++)}`, fitted(source))).svg
    }
    onMounted(() => watchEffect(() => draw(props.source, isDark.value ? 'dark' : 'neutral')))
    return () =>
      svg.value === undefined
        ? h('pre', { class: 'diagram' }, props.source)
        : h('div', { class: 'diagram', innerHTML: svg.value })
  },
  { props: ['source'] },
)
