<script setup lang="ts">
import { computed, onUnmounted, ref } from 'vue'
import SiteEmblem from '../frame/SiteEmblem.vue'
import { activities } from '../people/activity'
import MatterHead from '../queue/MatterHead.vue'
import { clock, day, now } from '../ui/time'
import { arrange } from './board'
import { follow, secretOf } from './feed'
import LeaderTable from './LeaderTable.vue'
import LevelBand from './LevelBand.vue'
import ScreenPicture from './pictures/ScreenPicture.vue'
import { fit, useRoom } from './room'
import ScreenMap from './ScreenMap.vue'
import SituationList from './SituationList.vue'
import { pageOf } from './table'
import TableSheet from './TableSheet.vue'

/** After this time without news the screen says that it has stopped. */
const FROZEN_MS = 8000
/** The table has large letters up to FEW_ROWS, and leaves room below it up to SOME_ROWS. */
const FEW_ROWS = 5
const SOME_ROWS = 11
/** A table with more rows than fit turns its pages. */
const PAGE_MS = 12000

/**
 * `news`: the latest situation. `heard`: when it arrived. `dark`: why the screen's link is invalid, if it is.
 */
const feed = follow(secretOf(location, localStorage))
onUnmounted(feed.stop)
/** Redraws once a second, however often the clock changes. */
const second = computed(() => Math.floor(now.value / 1000) * 1000)
const { news } = feed
const screen = ref<HTMLElement>()
const room = useRoom(screen, () => news.value)
const board = computed(() => news.value && arrange(news.value, room))
const urgent = computed(() => board.value && fit(board.value.urgent, room.urgent))
/** Reading `second` only makes this recompute every second. */
const frozen = computed(() => second.value > 0 && performance.now() - feed.heard.value > FROZEN_MS)
const sheet = computed(() => news.value?.table && { ...news.value, table: news.value.table })
const rows = computed(() => sheet.value?.table.rows ?? [])
const page = computed(() => pageOf(rows.value, room.table, Math.floor((news.value?.time ?? 0) / PAGE_MS)))
const pictured = computed(() => !!news.value?.places || !!news.value?.pictures?.length)
const deployed = computed(() => activities.filter((a) => a !== 'standby' && news.value?.activities?.[a]))
const newsAt = computed(() => (news.value ? clock(news.value.time) : ''))
</script>

<template>
  <div v-if="feed.dark.value" class="dark" role="alert" data-testid="dark">
    <h1>{{ $t(`situation.dark.${feed.dark.value}`) }}</h1>
    <p>{{ $t('situation.dark_help') }}</p>
  </div>
  <div v-else ref="screen" class="screen noprint" :class="{ frozen, exercise: news?.exercise }">
    <header :class="frozen ? 'stopped' : board?.level">
      <div class="site">
        <SiteEmblem />
        <b>{{ news?.site }}</b>
        <span v-if="news?.exercise" class="drill">{{ $t('exercise.banner', { name: news.exercise }) }}</span>
      </div>
      <h1 v-if="frozen" role="alert" data-testid="frozen">{{ newsAt ? $t('situation.frozen', { at: newsAt }) : $t('situation.frozen_short') }}</h1>
      <h1 v-else-if="board" data-testid="verdict">
        <template v-if="news?.queue?.total">
          {{ $t('situation.verdict.waiting', news.queue.total) }}<b v-if="news.queue.lives">{{
            $t('queue.lives', news.queue.lives) }}</b>
        </template>
        <template v-else>{{ $t(`situation.verdict.${board.level === 'good' ? 'well' : 'trouble'}`) }}</template>
      </h1>
      <time><b>{{ clock(second) }}</b><small>{{ day(second) }} · {{ $t('situation.news', { at: newsAt }) }}</small></time>
    </header>
    <p v-if="news?.real_warnings" class="real-warnings" role="alert" data-testid="exercise-real">
      {{ $t('exercise.real_now', { what: news.real_warnings.join('；') }) }}
    </p>
    <main v-if="board && urgent && news" :class="{ pictured, long: rows.length > SOME_ROWS }">
      <LevelBand :news="news">
        <SituationList
          name="talking" :heading="$t('situation.talking')" :none="$t('situation.none_talking')" :part="board.talking"
          :room="room.talking"
        />
      </LevelBand>
      <section v-if="sheet" data-part="table" data-testid="table" :class="{ few: rows.length <= FEW_ROWS }">
        <LeaderTable :sheet="sheet" :rows="page.rows">
          <template v-if="news.exercise" #corner>
            <b v-if="sheet.table.exercise" class="drill">{{ $t('exercise.tag') }}</b>
            <b v-else class="warn">{{ $t('exercise.real') }}</b>
          </template>
          <b v-if="page.pages > 1" class="page-number">
            {{ $t('situation.table.page', { page: page.page, pages: page.pages }) }}
          </b>
        </LeaderTable>
      </section>
      <div v-if="pictured" class="middle">
        <ScreenMap v-if="news.places" :warnings="news.warnings" />
        <div v-if="news.pictures?.length" class="pictures">
          <div v-for="source in news.pictures" :key="source.id"><ScreenPicture :source="source" /></div>
        </div>
      </div>
      <section class="urgent" data-part="urgent" data-testid="urgent" :aria-label="$t('queue.title')">
        <article v-for="m in urgent.shown" :key="m.id" data-testid="matter" :data-matter="m.id" :data-tone="m.tone">
          <MatterHead :matter="m" open />
        </article>
        <p v-if="urgent.more" class="more" data-testid="urgent-more">{{ $t('queue.rest', { n: urgent.more }) }}</p>
        <div v-if="!urgent.shown.length" class="calm"><b>✓</b><h2>{{ $t('situation.no_urgent') }}</h2></div>
      </section>
      <aside>
        <SituationList name="incidents" :heading="$t('situation.incidents')" :part="board.incidents" :room="room.incidents" />
        <SituationList name="away" :heading="$t('situation.away')" :part="board.away" :room="room.away" />
        <p v-if="deployed.length" class="deployed" data-testid="deployed">
          <span v-for="a in deployed" :key="a">{{ $t(`people.activity.${a}`) }} <b>{{ news.activities?.[a] }}</b></span>
        </p>
      </aside>
    </main>
    <p v-else class="calm">{{ $t('situation.loading') }}</p>
  </div>
  <TableSheet v-if="sheet" class="paper" :sheet="sheet" />
</template>

<style scoped>
.screen { height: 100vh; display: flex; flex-direction: column; overflow: hidden; }
header {
  flex: none; display: grid; grid-template-columns: 1fr auto 1fr; align-items: center; gap: 1rem; min-height: 3.3rem;
  padding: 0 .7rem;
  border-bottom: .1rem solid var(--line); background: var(--panel); color: var(--text);
}
header.bad { border-color: var(--life); } header.warn { border-color: var(--wait); } header.good { border-color: var(--talk); }
h1 { font-size: 1.8rem; white-space: nowrap; }
h1 b { color: var(--life); }
.warn h1 { color: var(--wait); }
.good h1 { color: var(--talk); }
.site { display: flex; flex-wrap: wrap; align-items: center; gap: 0 .6rem; min-width: 0; }
.site b { font-size: 1.35rem; }
.drill { background: var(--drill); color: var(--drill-ink); padding: 0 .5rem; font-weight: 700; }
.real-warnings {
  flex: none; margin: 0; padding: 0 .7rem; font-size: 1.2rem; font-weight: 700; background: var(--wait-bg);
  color: var(--wait);
}
time { text-align: right; line-height: 1; white-space: nowrap; } time b { display: block; font-size: 1.8rem; }
time small { font-size: .75rem; color: var(--dim); }
.stopped, .stopped small { background: var(--wait); color: var(--panel); }
.stopped h1 { font-size: 1.5rem; text-align: center; white-space: normal; max-width: 27rem; }
.frozen main { opacity: .45; }
main {
  flex: 1; min-height: 0; display: grid; gap: .4rem; padding: .5rem .7rem;
  grid-template: 'band urgent' auto 'table urgent' auto 'lists urgent' minmax(0, 1fr) / minmax(0, 1fr) 21rem;
}
main.pictured {
  grid-template-areas: 'band urgent' 'table urgent' 'middle urgent' 'middle lists';
  grid-template-rows: auto auto minmax(0, 1fr) auto;
}
main.long {
  grid-template-areas: 'band urgent' 'table urgent' 'table lists'; grid-template-rows: auto minmax(0, 1fr) auto;
}
main.long.pictured {
  grid-template-areas: 'band urgent' 'table urgent' 'table middle' 'table lists';
  grid-template-rows: auto minmax(0, 1fr) 7.5rem auto;
}
aside, .middle, .urgent { display: flex; flex-direction: column; gap: .4rem; min-width: 0; overflow: hidden; }
aside { grid-area: lists; } .middle { grid-area: middle; } .urgent { grid-area: urgent; gap: .2rem; }
aside { font-size: .8rem; }
aside > * { flex: none; max-height: 7.4rem; } .pictured aside > section { max-height: 5.1rem; }
/* Below the table, the lists stand side by side. */
main:not(.pictured):not(.long) aside { flex-direction: row; font-size: .9rem; }
main:not(.pictured):not(.long) aside > * { flex: 1; max-height: none; align-content: start; }
.long .middle { flex-direction: row; } .long .pictures { flex: 1; height: auto; }
[data-part=table] {
  grid-area: table; overflow: hidden; padding: .25rem .4rem; border-radius: .3rem; background: var(--panel);
  font-size: .72rem;
}
[data-part=table].few { font-size: .92rem; --age: block; --age-gap: 0; }
.page-number { color: var(--text); white-space: nowrap; }
@media screen { .paper { display: none; } }
.pictures { display: flex; gap: inherit; height: 7rem; } .pictures > div { flex: 1; min-width: 0; position: relative; }
.pictures:only-child { flex: 1; flex-direction: column; }
article { flex: none; overflow: hidden; border-radius: .3rem; line-height: 1.25; }
article :deep(.head) { min-height: 0; }
.more { margin: 0; font-size: 1rem; font-weight: 600; text-align: center; color: var(--wait); }
.calm { margin: auto; padding: 1rem; text-align: center; color: var(--dim); }
.calm b { font-size: 4rem; line-height: 1; color: var(--talk); }
.calm h2 { font-size: 1.6rem; color: var(--text); }
.deployed {
  display: flex; flex-wrap: wrap; gap: 0 .6rem; margin: 0; padding: .35rem .6rem; border-radius: .3rem;
  background: var(--panel);
}
/* Its size is fixed, so that nothing moves when somebody talks. */
[data-part=talking] { flex: none; width: 9.5rem; padding-block: .1rem; font-size: .7rem; }
@supports (contain: size) { [data-part=talking] { contain: size; } }
.dark { height: 100vh; display: grid; place-content: center; text-align: center; gap: 1rem; background: var(--film); color: var(--dim); }
.dark p { font-size: 1.2rem; }
</style>
