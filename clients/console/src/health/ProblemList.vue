<script setup lang="ts">
import { computed, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useLink } from '../session/link'
import { useStatus } from '../status/store'
import { say } from '../ui/phrase'
import { stamp } from '../ui/time'
import { get } from '../wire/http'
import type { List, Problem } from '../wire/types'
import { maintains, remedyOf } from './address'
import { guideFor } from './guides'

/** The site's problems, read again with each status. Those with the same cause and remedy share an entry. */
const [status, link] = [useStatus(), useLink()]
const { t } = useI18n()
const list = ref<Problem[]>()
const failed = ref(false)
watch(() => status.status, async () => {
  const reply = await get<List<Problem>>('/problems').catch(() => undefined)
  failed.value = !reply
  if (reply) list.value = reply.items ?? []
}, { immediate: true })

const causes = computed(() => {
  const byCause = new Map<string, Problem[]>()
  for (const p of list.value ?? []) {
    const cause = [p.kind, p.why.en, p.do.en].join()
    byCause.set(cause, [...byCause.get(cause) ?? [], p])
  }
  return byCause
})
const whatOf = (p: Problem) => (p.kind === 'upgrade_waits' && !maintains() ? t('problems.kind.upgrade_waits') : say(p.what))
</script>

<template>
  <section class="panel col" data-testid="problems">
    <h2>{{ $t('problems.title') }}</h2>
    <p v-if="failed || !link.up" class="warn" role="status">{{ $t('health.failed') }}</p>
    <p v-else-if="list && !list.length" class="good" role="status">● {{ $t('problems.none') }}</p>
    <article v-for="[cause, same] in causes" :key="cause" :class="{ urgent: same[0].urgent }">
      <h3 v-for="p in same" :key="`${p.node}/${p.subject}`">
        <span v-if="p.urgent" class="chip warn">{{ $t('problems.urgent') }}</span>
        {{ whatOf(p) }} <small class="dim">{{ $t('problems.since', { at: stamp(p.since) }) }}</small>
      </h3>
      <p><span class="dim">{{ say(same[0].why) }}</span> {{ remedyOf(same[0].do) }}</p>
      <a v-if="guideFor(same[0].kind)" :href="guideFor(same[0].kind)" target="_blank">{{ $t('problems.guide') }}</a>
    </article>
  </section>
</template>

<style scoped>
article { padding-left: var(--space-2); border-left: .25rem solid var(--line); } .urgent { border-color: var(--amber); }
small { font-weight: 400; white-space: nowrap; } p { margin: 0; overflow-wrap: anywhere; }
</style>
