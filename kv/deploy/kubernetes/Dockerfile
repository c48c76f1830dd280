# In the unpacked distribution: docker build -t balsa:0.1.0 -f share/kubernetes/Dockerfile .
FROM eclipse-temurin:25-jre
COPY . /opt/balsa
ENV PATH=/opt/balsa/bin:$PATH
USER 10001:10001
ENTRYPOINT ["/opt/balsa/bin/balsa"]
