# In the unpacked distribution: docker build -t balsa:3.0.0 -f share/kubernetes/Dockerfile .
FROM eclipse-temurin:25-jre
# Only these: a key or a password may lie beside them.
COPY bin /opt/balsa/bin
COPY lib /opt/balsa/lib
COPY LICENSE /opt/balsa/
COPY licenses /opt/balsa/licenses
ENV PATH=/opt/balsa/bin:$PATH
USER 10001:10001
ENTRYPOINT ["/opt/balsa/bin/balsa"]
