# 临安 2019（利奇马）：岛石、龙岗两镇失联六小时。怎样写情景，见 testbed/drill/scenario/MANUAL.md。
name: towns-dark
title: 两乡镇断网六小时，各自为战（临安 2019）
about: 台风“利奇马”过境，岛石镇、龙岗镇对外链路全部中断。两镇在本地继续通话、记录，并各自改动了同一个通话组；六小时后卫星站空运到位，三地恢复一致。
seed: 2019
pace: 6m            # 情景中的 6 分钟在演练中为 1 秒

sites:
  临安区: {code: 330112}
  岛石镇: {under: 临安区, clock: 40s}     # 时钟快 40 秒
  龙岗镇: {under: 临安区, clock: -40s}    # 时钟慢 40 秒

links:
  岛石卫星: {between: [临安区, 岛石镇], bearer: vsat}
  龙岗卫星: {between: [临安区, 龙岗镇], bearer: vsat}

groups:
  抗台指挥: {home: 临安区, with: [岛石镇, 龙岗镇]}

people:
  区值班员: {at: 临安区, group: 抗台指挥}
  岛石民警: {at: 岛石镇, group: 抗台指挥}
  岛石村长: {at: 岛石镇, group: 抗台指挥, by: telephone}
  龙岗民警: {at: 龙岗镇, group: 抗台指挥}
  龙岗村长: {at: 龙岗镇, group: 抗台指挥, by: telephone}

timeline:
  - at: 0h
    say: 两镇对外链路全部中断
    cut: [岛石卫星, 龙岗卫星]
  - at: 2m
    until: 5h50m
    say: 两镇在本地通话、记录，每小时各 40 条
    write: {at: 岛石镇, group: 抗台指挥, messages: 240}
  - at: 2m
    until: 5h50m
    write: {at: 龙岗镇, group: 抗台指挥, messages: 240}
  - at: 2m
    until: 5h50m
    write: {at: 临安区, group: 抗台指挥, messages: 20}
  - at: 2m
    until: 5h40m
    talk: {who: 岛石民警, bursts: 14}
  - at: 2m
    until: 5h40m
    talk: {who: 龙岗民警, bursts: 14}
  - at: 2h
    say: 岛石镇改了组名，并把龙岗民警移出该组
    rename: {at: 岛石镇, group: 抗台指挥, to: 抗台指挥（岛石）}
  - at: 2h
    remove: {at: 岛石镇, group: 抗台指挥, who: 龙岗民警}
  - at: 2h10m
    say: 龙岗镇也改了组名，并把龙岗民警重新编入
    rename: {at: 龙岗镇, group: 抗台指挥, to: 抗台指挥（龙岗）}
  - at: 2h10m
    remove: {at: 龙岗镇, group: 抗台指挥, who: 龙岗民警}
  - at: 2h10m
    add: {at: 龙岗镇, group: 抗台指挥, who: 龙岗民警}
  - at: 3h
    out of touch: {at: 临安区, sites: [岛石镇, 龙岗镇]}
  - at: 5h55m
    say: 龙岗镇停电，服务器断电
    power off: 龙岗镇
  - at: 5h58m
    say: 龙岗镇来电，无人值守自动恢复
    power on: 龙岗镇
  - at: 6h
    say: 卫星站空运到位，链路恢复
    mend: [岛石卫星, 龙岗卫星]
  - at: 6h
    wait: {for: merged, limit: 2m}
  - at: 6h
    say: 区里采纳龙岗镇的改名，退回岛石镇的
    answer: {group: 抗台指挥, of: 岛石镇, accept: no}
  - at: 6h
    answer: {group: 抗台指挥, of: 龙岗镇, accept: yes}
  - at: 6h
    named: {group: 抗台指挥, name: 抗台指挥（龙岗）}
  - at: 6h
    member: {group: 抗台指挥, who: 龙岗民警, is: yes}    # 两地同时增删：增优先
  - at: 6h
    wait: {for: recordings, limit: 3m}

checks:
  access_ms_p95: at most 300
  merge_s: at most 30
  messages: at least 500
  lost: 0
  doubled: 0
  bursts_lost: 0
  recordings_share: at most 0.3
  phones_deaf: 0
  groups_without_an_owner: 0
