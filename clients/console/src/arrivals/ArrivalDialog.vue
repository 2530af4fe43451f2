<script setup lang="ts">
import { computed, onMounted, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { unlessHeld } from '../signoff/held'
import { ask } from '../ui/ask'
import { attempt } from '../ui/fault'
import Modal from '../ui/Modal.vue'
import { now, toField } from '../ui/time'
import { contains, distinctNames, levelOf, levels } from '../warnings/division'
import { updating } from '../warnings/form'
import { areaOf, changeable } from '../warnings/notice'
import NoticeBadge from '../warnings/NoticeBadge.vue'
import NoticeText from '../warnings/NoticeText.vue'
import { useWarnings } from '../warnings/store'
import { word } from '../warnings/words'
import { post } from '../wire/http'
import type { WarningArrival, Notice } from '../wire/types'
import { useArrivals } from './store'

/** Shows a warning that was set aside. A dispatcher passes it on to an area, or dismisses it. */
const { received } = defineProps<{ received: WarningArrival }>()
const emit = defineEmits<{ close: [] }>()
const [arrivals, warnings] = [useArrivals(), useWarnings()]
const { t } = useI18n()
const arrival = computed(() => arrivals.known.get(received.id) ?? received)
/** It has the kind of a warning also if it lifts one: the dispatcher must see all its texts and places. */
const notice = computed<Notice>(() => ({
  ...arrival.value, kind: 'alert', warning: arrival.value.warning ?? undefined, text: arrival.value.warning?.note,
  original: undefined, audience: {}, by: '',
}))
const sent = computed(() => toField(new Date(arrival.value.warning?.id.sent ?? 0).getTime()).replace('T', ' '))
const decides = computed(() => warnings.writes && !['released', 'replaced'].includes(arrival.value.why))
const divisions = ref<string[]>([])
/** This site's division, and its townships or the level below it. */
const offered = computed(() => {
  const lowest = Math.max(levels.indexOf('township'), levelOf(warnings.own) + 1)
  return [...warnings.divisions.keys()].filter((c) => contains(warnings.own, c) && levelOf(c) <= lowest)
})
const label = computed(() => distinctNames([...warnings.divisions.keys()], warnings.nameOf))
const hint = computed(() => (areaOf(notice.value).divisions.length ? 'arrivals.own_area' : 'arrivals.everybody'))
onMounted(warnings.readPlaces)

const isPartial = computed(() => arrival.value.why === 'partial')
/** The warnings in force that a partial lifting would end as a whole, also if they were updated meanwhile. */
const standing = computed(() => {
  const meant = new Set(isPartial.value ? arrival.value.warning?.refers?.map((id) => id.identifier) : [])
  return warnings.open.filter((n) =>
    changeable(n) && [n.warning?.id, ...n.warning?.refers ?? []].some((id) => id && meant.has(id.identifier)))
})

async function narrow(n: Notice): Promise<void> {
  warnings.form = { ...updating(n, now.value), settles: arrival.value.id }
  emit('close')
  await warnings.show(n.id)
}

async function decide(action: 'release' | 'dismiss'): Promise<void> {
  const { id } = arrival.value
  if (action === 'release' && isPartial.value && !await ask(t('arrivals.ends_all'), t('arrivals.release_all'), true)) return
  await attempt(async () => {
    const body = action === 'release' ? { divisions: divisions.value } : {}
    const done = await unlessHeld(post(`/arrivals/${id}/${action}`, body))
    emit('close')
    if (done && action === 'release') await warnings.show(id)
  })
}
</script>

<template>
  <Modal wide :title="arrival.title" @close="emit('close')">
    <p class="row">
      <NoticeBadge :of="arrival" /><b class="warn">{{ $t(`arrivals.why.${arrival.why}`) }}</b>
      <span class="dim">{{ $t('arrivals.origin', { sent, source: word('source', arrival.source) }) }}</span>
    </p>
    <NoticeText :notice="notice" />
    <fieldset v-if="decides && arrival.kind !== 'cancel'">
      <legend>{{ $t('arrivals.area') }}</legend>
      <div class="row places">
        <label v-for="c in offered" :key="c">
          <input v-model="divisions" type="checkbox" :value="c" /> {{ label(c) }}
        </label>
      </div>
      <small class="dim">{{ $t(hint) }}</small>
    </fieldset>
    <template v-if="decides" #actions>
      <button v-if="arrival.state !== 'closed'" data-testid="held-dismiss" @click="decide('dismiss')">
        {{ $t('arrivals.dismiss') }}
      </button>
      <span class="grow"></span>
      <button :class="{ primary: !isPartial }" data-testid="held-release" @click="decide('release')">
        {{ $t(isPartial ? 'arrivals.release_all' : 'arrivals.release') }}
      </button>
      <button v-for="n in standing" :key="n.id" class="primary" data-testid="held-narrow" @click="narrow(n)">
        {{ $t('arrivals.narrow') }}{{ standing.length > 1 ? `：${n.title}` : '' }}
      </button>
    </template>
  </Modal>
</template>

<style scoped>
p { margin: 0; } .places { max-height: 9rem; overflow: auto; gap: .3rem 1rem; }
fieldset { margin: .6rem 0 0; padding: 0; border: 0; } legend { padding: 0; font-weight: bold; }
</style>
