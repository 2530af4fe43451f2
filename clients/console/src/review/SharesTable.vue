<script setup lang="ts">
import { computed, ref } from 'vue'
import { attempt } from '../ui/fault'
import { octets } from '../ui/time'
import { post } from '../wire/http'
import type { TimelineOverview, TimelineShare } from '../wire/types'
import ClockDialog from './ClockDialog.vue'
import ColumnHeads from './ColumnHeads.vue'
import { clockOf, moment, reasonOf } from './words'

/** Asks the sites below for their share of a timeline, and shows how far each has come. */
const props = defineProps<{ overview: TimelineOverview }>()
const emit = defineEmits<{ changed: [] }>()
const MAX_GATHERED = 256
const able = computed(() => props.overview.below.filter((s) => s.state !== 'older'))
const preset = able.value.length <= MAX_GATHERED ? able.value : able.value.filter((s) => s.child || s.asked)
const chosen = ref(preset.map((s) => s.site))
const [media, find] = [ref(true), ref('')]
const shown = computed(() => props.overview.below.filter((s) => s.name.includes(find.value.trim())))
const ask = () => attempt(async () => {
  await post(`/timelines/${props.overview.timeline.id}/gather`, { sites: chosen.value, media: media.value })
  emit('changed')
})
/** The sites that were asked before count too. */
const tooMany = computed(() =>
  new Set([...chosen.value, ...props.overview.below.filter((s) => s.asked).map((s) => s.site)]).size > MAX_GATHERED)
function chooseAllOrNone(): void {
  chosen.value = chosen.value.length ? [] : shown.value.filter((s) => s.state !== 'older').map((s) => s.site)
}
const correcting = ref<TimelineShare>()
const levelOf = ({ state }: TimelineShare) =>
  ({ good: state === 'complete', warn: state === 'dropped', bad: state === 'failed' || state === 'older' })
</script>

<template>
  <section class="panel col shares">
    <div class="row">
      <button class="primary" :disabled="!chosen.length || tooMany" data-testid="review-gather" @click="ask">
        {{ $t('review.gather', { n: chosen.length }) }}
      </button>
      <label class="inline"><input v-model="media" type="checkbox" /> {{ $t('review.with_media') }}</label>
      <button class="small plain" @click="chooseAllOrNone">
        {{ $t(chosen.length ? 'review.no_kinds' : 'review.all_kinds') }}
      </button>
      <input v-model="find" type="search" :placeholder="$t('review.find.site')" :aria-label="$t('review.find.site')" />
    </div>
    <p v-if="tooMany" class="bad">{{ $t('reason.too_many_gathered') }}</p>
    <p class="dim">{{ $t('review.gather_hint') }}</p>
    <div class="scroll" tabindex="0">
      <table>
        <ColumnHeads :names="['site', 'state', 'came', 'clock']" />
        <tbody>
          <tr v-for="s in shown" :key="s.site" :data-testid="`share-${s.site}`" :data-state="s.state">
            <td>
              <label class="inline">
                <input v-model="chosen" type="checkbox" :value="s.site" :disabled="s.state === 'older'" /> {{ s.name }}
              </label>
            </td>
            <td :class="levelOf(s)">
              {{ $t(`review.share.${s.state}`, {
                at: moment(s.asked ?? 0), have: octets(s.have ?? 0), size: octets(s.size ?? 0), why: reasonOf(s.reason),
              }) }}
            </td>
            <td>{{ s.came ? moment(s.came) : '' }}</td>
            <td>
              {{ clockOf(s) }}
              <button v-if="s.came || s.entered" class="link" data-testid="review-clock" @click="correcting = s">
                {{ $t('review.entered.open') }}
              </button>
            </td>
          </tr>
        </tbody>
      </table>
    </div>
    <ClockDialog
      v-if="correcting" :timeline="overview.timeline.id" :share="correcting" @close="correcting = undefined"
      @saved="correcting = undefined; emit('changed')"
    />
  </section>
</template>

<style scoped>.shares { flex: 1; min-height: 0; } p { margin: 0; }</style>
