<script setup lang="ts">
import { computed } from 'vue'
import { sumWords } from '../answers/sums'
import { marked } from '../plans/marked'
import type { Situation } from '../wire/types'

/** The gravest warning and the response level. The slot stands beside them. */
const props = defineProps<{ news: Situation }>()
const warning = computed(() => props.news.warnings?.[0])
const response = computed(() => props.news.responses?.[0])
/** The moved people are in the table. */
const answers = computed(() => warning.value?.answers && sumWords({ ...warning.value.answers, moved: 0 }))
/** 某市气象台发布台风红色预警 becomes 台风红色预警. */
const withoutIssuer = (title: string) => /发布(.+色预警.*)/.exec(title)?.[1] ?? title
const responseColours = ['unknown', 'red', 'orange', 'yellow', 'blue']
</script>

<template>
  <div class="band">
    <section class="warning" :class="warning && `tint-${warning.colour}`" data-testid="level-warning">
      <template v-if="warning">
        <b>{{ marked(warning, withoutIssuer(warning.title)) }}</b>
        <small>
          {{ $t('situation.reached', { n: warning.reached, all: warning.listed }) }}
          <template v-if="news.warnings!.length > 1">
            · {{ $t('situation.more_warnings', news.warnings!.length - 1) }}
          </template>
          <template v-if="answers"> · <span data-testid="level-answers">{{ answers }}</span></template>
        </small>
      </template>
      <template v-else>{{ $t('situation.no_warning') }}</template>
    </section>
    <section
      class="response" :class="response && `tint-${responseColours[response.level]}`" data-testid="level-response"
    >
      <template v-if="response">
        <b>{{ marked(response, $t('plans.response', { level: $t(`plans.level_${response.level}`) })) }}</b>
        <small>{{ response.name }}</small>
      </template>
      <template v-else>{{ $t('situation.no_response') }}</template>
    </section>
    <slot />
  </div>
</template>

<style scoped>
.band { grid-area: band; display: flex; gap: inherit; min-height: 3rem; }
section {
  display: grid; align-content: center; padding: .2rem .7rem; border-radius: .3rem;
  background: var(--panel); color: var(--dim); line-height: 1.2;
}
/* An official colour is only a mark, since red rows are lives at risk. */
.warning, .response { border-left: .6rem solid var(--tint, transparent); }
.warning { flex: 1; } .response { max-width: 10rem; }
b { font-size: 1.35rem; color: var(--text); } small { font-size: .75rem; }
</style>
