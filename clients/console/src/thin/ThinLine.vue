<script setup lang="ts">
import { onUnmounted, ref, shallowRef } from 'vue'
import { useRecord } from '../record/store'
import { attempt } from '../ui/fault'
import { stamp } from '../ui/time'
import { get, put } from '../wire/http'
import type { ThinItem, ThinLine } from '../wire/types'
import { isDoubtful, wayText } from './words'

/** What waits for the site's thin links, with a dispatcher's moves. */
const POLL_MS = 3000
/** The node with the card reads a move from the record within this time. Until then the rows stay in place. */
const SETTLE_MS = 1100
const record = useRecord()
const line = shallowRef<ThinLine>()
const failed = ref(false)
async function load(): Promise<void> {
  line.value = await get<ThinLine>('/thin-line').catch(() => undefined)
  failed.value = !line.value
}
const move = (x: ThinItem, to: string) => attempt(async () => {
  await put(`/thin-line/${x.id}`, { site: x.site, to })
  await new Promise((resolve) => setTimeout(resolve, SETTLE_MS))
  await load()
})
void load()
const timer = setInterval(() => void load(), POLL_MS)
defineExpose({ line })
onUnmounted(() => clearInterval(timer))
</script>

<template>
  <section v-if="failed || line?.items.length" class="panel thin-line" data-testid="thin-line">
    <b>{{ $t('thin.title') }}</b>
    <p v-if="!line" class="warn">{{ $t('thin.failed') }}</p>
    <table v-else>
      <thead>
        <tr><th v-for="c in ['what', 'precedence', 'way', 'moves']" :key="c">{{ $t(`thin.col.${c}`) }}</th></tr>
      </thead>
      <tbody>
        <tr v-for="x in line.items" :key="`${x.site} ${x.id}`">
          <td class="what">
            <small class="dim">{{ stamp(x.at) }} {{ $t(`thin.kind.${x.kind}`) }} {{ record.nameOf(x.from) }}</small>
            {{ x.text }}
          </td>
          <td>{{ $t(`precedence.${x.precedence}`) }}</td>
          <td :class="{ warn: isDoubtful(x.way) }">{{ wayText(x.way) }}</td>
          <td class="moves">
            <b v-if="x.help" class="bad">{{ $t('thin.help') }}</b>
            <b v-if="x.moved">{{ $t(`thin.moved.${x.moved}`) }}</b>
            <button v-for="to in x.moves" :key="to" class="small" @click="move(x, to)">
              {{ $t(`thin.move.${to}`) }}
            </button>
          </td>
        </tr>
      </tbody>
    </table>
    <p v-if="line?.more" class="dim">{{ $t('thin.more', { n: line.more }) }}</p>
  </section>
</template>

<style scoped>
.thin-line { display: block; flex: none; max-height: 45vh; overflow-y: auto; padding: .5rem .8rem; }
th { position: static; white-space: nowrap; } .what { width: 40%; overflow-wrap: anywhere; }
.moves { white-space: nowrap; } .moves > * { margin-right: var(--space-1); }
</style>
