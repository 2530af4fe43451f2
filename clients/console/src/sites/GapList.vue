<script setup lang="ts">
import { computed, onMounted } from 'vue'
import { reachWords } from '../delivery/summary'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import type { SharingGap } from '../wire/types'
import { useGaps } from './gaps'

/** Lists, group by group, the sites that don't get each other's messages. */
const [gaps, record, session] = [useGaps(), useRecord(), useSession()]
onMounted(gaps.load)
const words = computed(() => reachWords.value.gaps)
const groups = computed(() => [...new Set(gaps.all.map((g) => g.group))])
function missed(g: SharingGap): string {
  const names = gaps.namesOf(g.not_reached!)
  return g.from === session.site?.number ? words.value.own(names) : words.value.other(gaps.nameOf(g.from), names)
}
</script>

<template>
  <section v-if="groups.length" class="panel gaps" data-testid="gaps">
    <h2 class="bad">{{ words.title }}</h2>
    <p>{{ words.how }}</p>
    <div class="scroll" tabindex="0">
      <template v-for="n in groups" :key="n">
        <b>{{ record.nameOf(n) }}</b>
        <div v-for="g in gaps.all.filter((x) => x.group === n)" :key="g.from" :data-gap="`${n}/${g.from}`">
          <p v-if="g.not_reached" class="bad">✕ {{ missed(g) }}</p>
          <p v-if="g.unknown" class="warn">? {{ words.unknown(gaps.nameOf(g.from), gaps.namesOf(g.unknown)) }}</p>
        </div>
      </template>
    </div>
  </section>
</template>

<style scoped>.gaps { flex: none; } p { margin: .1rem 0; } .scroll { max-height: 12rem; }</style>
